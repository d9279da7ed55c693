#include <weir/postgres/postgres_changes.hpp>

#include <algorithm>

#include <weir/connectors/warning.hpp>
#include <weir/postgres/capture.hpp>
#include <weir/postgres/change_maker.hpp>

namespace weir::postgres {
namespace {

constexpr std::size_t kLongestName = 63;  // bytes; the server's limit

class ChangedRows final : public Rows {
 public:
  explicit ChangedRows(CaptureOptions options) : options_(std::move(options)) {
    const std::string& slot = options_.slot;
    if (slot.empty() || slot.size() > kLongestName || slot.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") != std::string::npos)
      throw PermanentFailure("PostgreSQL: .slot needs a name of up to 63 lowercase letters, digits and underscores, not " +
                             quoted_excerpt(slot));
  }

  void declare_state(OperatorContext& context) override {
    progress_ = &context.state().list<CaptureProgress>("capture", ChunkKind::Union);
    if (context.task() != 0) progress_->clear();
    frozen_ = complete_ = needed_from(*progress_);
  }

  void open(const std::string& split, const SplitPosition& from, OperatorContext& context) override {
    context_ = &context;
    split_ = std::make_shared<const std::string>(split);
    count_ = from.record;
    arrange_progress(split);
    for (std::size_t index = 0; index < options_.tables.size(); ++index) {
      makers_.emplace_back(options_.tables[index], options_.errors, context).use_key((*progress_)[index].shape.key);
    }
    batches_.resize(makers_.size());
    capture_ = std::make_unique<Capture>(options_, *progress_, context);
    capture_->confirm(confirmed_);
    feed_ = std::make_unique<Feed<Captured>>(context, [this](Feed<Captured>& feed) { capture_->run(feed); });
  }

  ReadResult read(const ValueType& type, void* records, std::size_t max_records) override {
    std::optional<ReadResult> result;
    for (; !result && max_records > 0; --max_records) {
      const Captured* captured = feed_->next();
      if (!captured) {
        result = feed_->wait();
        if (feed_->caught_up()) committed_.reset();
        continue;
      }
      if (makers_[captured->step.table].takes(*captured)) add_record(*captured, type, records);
      if (apply(captured->step)) result = ReadResult::store_position();
    }
    // While the source is behind, a table without records is not silent: the source is busy with others.
    if (!result && !feed_->caught_up()) context_->forward({SplitEvent::Kind::Opened, split_, nullptr, SplitEvent::Input::OneSplit});
    flush();
    if (!context_->checkpointed()) capture_->confirm(needed_from(*progress_));
    return result.value_or(ReadResult::more());
  }

  SplitPosition position() const override { return {0, count_}; }

  SplitLag split_lag() const override {
    const Lsn end = capture_->log_end();
    if (end == 0) return {};
    SplitLag lag{.bytes = end - std::min(end, needed_from(*progress_))};
    if (lag.bytes > 0U && committed_) lag.overdue = Duration(context_->now().ms - committed_->ms);
    return lag;
  }

  void on_snapshot(CheckpointId checkpoint) override {
    frozen_ = needed_from(*progress_);
    frozen_for_ = checkpoint;
  }

  /// The slot stays one checkpoint behind, since a job falls back to that one if the newest cannot be read.
  void on_complete(CheckpointId checkpoint) override {
    if (frozen_for_ != 0 && checkpoint != frozen_for_) return;
    if (std::exchange(completed_, checkpoint) == checkpoint) return;
    confirmed_ = std::exchange(complete_, frozen_);
    if (capture_) capture_->confirm(confirmed_);
  }

 private:
  /// Puts the stored tables in the order of the options. Earlier releases stored one, whose name is that of the split.
  void arrange_progress(const std::string& split) {
    SlotProgress stored = std::exchange(*progress_, {});
    if (stored.size() == 1 && stored[0].name.empty()) stored[0].name = split;
    for (const CapturedTable& table : options_.tables) {
      const auto found = std::ranges::find(stored, table.name, &CaptureProgress::name);
      progress_->emplace_back().name = table.name;
      if (found == stored.end()) continue;
      progress_->back() = std::move(*found);
      stored.erase(found);
    }
    for (CaptureProgress& table : stored) {
      warn(context_->name(), "table '" + table.name + "' is no longer read; drop it from publication '" + options_.slot + "'");
      progress_->push_back(std::move(table));
    }
  }

  /// `records` are those of the first table.
  void add_record(const Captured& captured, const ValueType& first_type, void* records) {
    const std::size_t index = captured.step.table;
    const CapturedTable& table = options_.tables[index];
    if (index > 0 && !batches_[index]) {
      batches_[index] = table.batch->make();
      batches_[index]->origin = {split_, count_};
    }
    const ValueType& type = index == 0 ? first_type : *table.records;
    ++count_;
    type.add(index == 0 ? records : table.records_of(*batches_[index]),
             [&](void* record) { return makers_[index].fill(record, *type.element, captured, count_); });
  }

  /// True when the last of the tables that start now has got its place.
  bool apply(const CaptureStep& step) {
    step.apply_to(*progress_);
    if (const auto* logged = std::get_if<CaptureStep::Logged>(&step.what)) committed_ = logged->transaction.committed;
    if (const auto* notice = std::get_if<CaptureStep::Notice>(&step.what)) tell(*notice);
    if (const auto* checked = std::get_if<CaptureStep::Checked>(&step.what)) makers_[step.table].use_key(checked->shape->key);
    if (!std::holds_alternative<CaptureStep::CopyEnds>(step.what) || options_.tables[step.table].start != PostgresStart::Now) return false;
    for (std::size_t index = 0; index < options_.tables.size(); ++index) {
      if (options_.tables[index].start == PostgresStart::Now && !(*progress_)[index].copied) return false;
    }
    return true;
  }

  void tell(const CaptureStep::Notice& notice) {
    using Notice = CaptureStep::Notice::Kind;
    if (notice.kind == Notice::Unlogged) count("unlogged_changes");
    if (notice.kind != Notice::Superseded) return warn(context_->name(), notice.text);
    count("superseded_changes");
    if (!superseded_.insert(notice.text).second) return;
    warn(context_->name(), notice.text + ": an update is skipped, since the log omits its large values and the row has changed again; " +
                               "the later change follows. REPLICA IDENTITY FULL gives every update");
  }

  void count(const std::string& metric) {
    if (context_->metrics() == nullptr) return;
    const auto cell = context_->metrics()->metric({metric, MetricKind::Counter, 0, 0, {}, {}, {}});
    cell->add(cell->count, std::uint64_t{1});
  }

  void flush() {
    for (std::size_t index = 0; index < makers_.size(); ++index) {
      makers_[index].flush();
      if (!batches_[index]) continue;
      batches_[index]->times.resize(batches_[index]->size(), EventTime::min());
      context_->emit(options_.tables[index].port, std::move(batches_[index]));
    }
  }

  const CaptureOptions options_;
  OperatorContext* context_ = nullptr;
  std::shared_ptr<const std::string> split_;  // owned with the batches
  SlotProgress* progress_ = nullptr;          // of what the task has read; in its state
  std::int64_t count_ = 0;                    // of records
  CheckpointId frozen_for_ = 0;               // the last one that this task has taken
  CheckpointId completed_ = 0;
  Lsn frozen_ = 0;                      // the place in that snapshot, or in the restored one
  Lsn complete_ = 0;                    // in the newest complete checkpoint
  Lsn confirmed_ = 0;                   // in the one before
  std::deque<ChangeMaker> makers_;      // by table
  std::vector<BatchPtr> batches_;       // by table, within one read
  std::set<std::string> superseded_;    // the tables of which that was told
  std::optional<EventTime> committed_;  // of the last change that was read, unless the source has caught up since
  std::unique_ptr<Capture> capture_;
  std::unique_ptr<Feed<Captured>> feed_;
};

}  // namespace

std::unique_ptr<Rows> changed_rows(CaptureOptions options) { return std::make_unique<ChangedRows>(std::move(options)); }

}  // namespace weir::postgres
