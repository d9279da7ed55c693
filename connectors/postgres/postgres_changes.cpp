#include <weir/postgres/postgres_changes.hpp>

#include <weir/connectors/snapshot_watch.hpp>
#include <weir/postgres/capture.hpp>

namespace weir::postgres {
namespace {

constexpr std::size_t kLongestName = 63;  // bytes; the server's limit

class ChangedRows final : public Rows {
 public:
  ChangedRows(CaptureOptions options, const ValueType& row) : options_(std::move(options)), row_(row) {
    const std::string& slot = options_.slot;
    if (slot.empty() || slot.size() > kLongestName || slot.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") != std::string::npos)
      throw PermanentFailure("PostgreSQL: .slot needs a name of up to 63 small letters, digits and underscores, not " +
                             quoted_excerpt(slot));
  }

  void declare_state(OperatorContext& context) override {
    auto& stored = context.state().list<CaptureProgress>("capture", ChunkKind::Union);
    stored.resize(context.task() == 0 ? 1 : 0);
    progress_ = stored.empty() ? nullptr : stored.data();
    context.state().declare("capture watch", std::make_unique<SnapshotWatch>([this](SnapshotMode mode) { on_snapshot(mode); }));
  }

  void open(const SplitPosition& from, OperatorContext& context) override {
    count_ = from.record;
    checkpointed_ = context.checkpointed();
    records_ = std::make_unique<RecordMaker>(options_.table, row_, options_.errors, context);
    capture_ = std::make_unique<Capture>(options_, column_names(row_), *progress_);
    feed_ = std::make_unique<Feed<Captured>>(context, [this](Feed<Captured>& feed) { capture_->run(feed); });
  }

  ReadResult read(const ValueType& type, void* records, std::size_t max_records) override {
    for (; max_records > 0; --max_records) {
      const Captured* step = feed_->next();
      if (!step) break;
      progress_->advance(*step);
      if (!step->before && !step->after) continue;
      ++count_;
      const std::vector<ValuePart>& sides = type.element->parts;
      type.add(records, [&](void* change) { return fill(change, sides[0], step->before) && fill(change, sides[1], step->after); });
    }
    records_->flush();
    if (!checkpointed_) capture_->confirm(progress_->place.lsn);
    return max_records == 0 ? ReadResult::more() : ReadResult{ReadResult::State::Wait, {}};
  }

  SplitPosition position() const override { return {0, count_}; }

 private:
  bool fill(void* change, const ValuePart& side, const std::optional<Tuple>& tuple) {
    return !tuple || side.type->add(side.of(change), [&](void* row) { return records_->fill(row, *tuple, count_); });
  }

  /// A delta builds on the task's previous snapshot, whose checkpoint is therefore complete.
  void on_snapshot(SnapshotMode mode) {
    if (!capture_) return;
    if (mode == SnapshotMode::Delta) capture_->confirm(frozen_);
    frozen_ = progress_->place.lsn;
  }

  const CaptureOptions options_;
  const ValueType& row_;
  CaptureProgress* progress_ = nullptr;  // of what the task has read; in its state
  std::int64_t count_ = 0;               // of records
  bool checkpointed_ = true;
  Lsn frozen_ = 0;  // the place in the previous snapshot
  std::unique_ptr<RecordMaker> records_;
  std::unique_ptr<Capture> capture_;
  std::unique_ptr<Feed<Captured>> feed_;
};

}  // namespace

std::unique_ptr<Rows> changed_rows(CaptureOptions options, const ValueType& row) {
  return std::make_unique<ChangedRows>(std::move(options), row);
}

}  // namespace weir::postgres
