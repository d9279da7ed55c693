#include <weir/mysql/capture_source.hpp>

#include <algorithm>

#include <weir/base/mapped.hpp>
#include <weir/base/parse_whole.hpp>
#include <weir/connectors/mirror_control.hpp>
#include <weir/dataflow/drift_gauges.hpp>
#include <weir/dataflow/fencing_token.hpp>
#include <weir/dataflow/task_services.hpp>
#include <weir/mysql/capture_session.hpp>
#include <weir/mysql/mirror_source.hpp>
#include <weir/mysql/row_keeper.hpp>

namespace weir::mysql::cdc {
namespace {

bool has_started(const CaptureState& state, const Scan& scan) { return std::ranges::count(state.position.scans, scan.name) > 0; }

/// The first two are null unless the capture is a mirror's, and the last unless it reads SQL's tables.
struct OptionalParts {
  std::shared_ptr<databases::ReaderMailbox> mailbox;
  std::shared_ptr<databases::MirrorControl> control;
  std::shared_ptr<RowKeeper> keeper;
};

class CaptureReader final : public AnySplitReader {
 public:
  CaptureReader(const CaptureOptions& options, CaptureState& state, const SplitPosition& from, OperatorContext& context,
                OptionalParts parts)
      : scans_(options.scans),
        parts_(std::move(parts)),
        state_(state),
        context_(context),
        changes_(from.record),
        outputs_(mapped(scans_, [&](const Scan& scan) { return scan.reads_parents() ? nullptr : scan.make_output(context); })),
        capture_{.options = options,
                 .name = context.name(),
                 .metrics = context.metrics(),
                 .published = state,
                 .generation = job_generation(context),
                 .mailbox = parts_.mailbox.get()},
        feed_(context, [this](Feed<CapturedBatch>& feed) { capture_.run(feed); }) {
    count_stale_tables();
    show_stale_tables();
  }

  /// Emits one captured batch whatever the limit is, because only the end of a batch has a position.
  ReadResult read_any(AnyBatch& batch, std::size_t /*max_records*/) override {
    if (parts_.control && emit_own_records(batch)) return ReadResult::more();
    if (parts_.keeper && parts_.keeper->is_retracting()) {
      emit(batch, [&](const RowKeeper::Emit& output) { parts_.keeper->retract_some(output); });
      return ReadResult::more();
    }
    while (const CapturedBatch* captured = feed_.next()) {
      const std::string file = state_.position.file;
      captured->update.apply_to(state_);
      // The server purges whole files, so the stored position must follow even while only other tables change.
      if (state_.position.file != file) context_.task_services().note_change();
      if (captured->entries.empty() && !captured->stores_position) {
        end_batch(*captured);
        continue;
      }
      // While the source is behind, a table without records is not idle.
      if (!feed_.caught_up()) context_.forward({SplitEvent::Kind::Opened, split_, nullptr, SplitEvent::Input::OneSplit});
      const std::size_t first = batch.size();
      emit(batch, [&](const RowKeeper::Emit& output) { pass_on(*captured, output); });
      end_batch(*captured);
      for (std::size_t index = first; parts_.control && index < changes_of(batch).size(); ++index)
        parts_.control->observe(changes_of(batch)[index]);
      return captured->stores_position ? ReadResult::store_position() : ReadResult::more();
    }
    for (const auto& output : outputs_) {
      if (output) output->finish(nullptr);
    }
    return feed_.ended() ? ReadResult::end() : feed_.wait();
  }

  SplitPosition position() const override { return {0, changes_}; }

  SplitLag split_lag() const override {
    const std::int64_t bytes = capture_.lag_bytes;
    if (bytes < 0 || state_.is_copying()) return {};
    return {.bytes = static_cast<std::uint64_t>(bytes), .overdue = Duration(capture_.lag_ms)};
  }

 private:
  static std::vector<DatabaseChange>& changes_of(AnyBatch& batch) { return static_cast<Batch<DatabaseChange>&>(batch).records.own(); }

  bool emit_own_records(AnyBatch& batch) {
    std::vector<DatabaseChange> records = parts_.control->take_records();
    std::ranges::move(records, std::back_inserter(changes_of(batch)));
    changes_ += std::ssize(records);
    return !records.empty();
  }

  void end_batch(const CapturedBatch& captured) {
    const bool has_changed_tables = !captured.update.tables.empty();
    if (parts_.keeper) parts_.keeper->end_batch(has_changed_tables ? &state_ : nullptr, capture_.overflow);
    if (has_changed_tables) count_stale_tables();
    show_stale_tables();
  }

  void count_stale_tables() {
    const auto is_stale = [](const auto& scan) { return scan.second.has_stale_rows; };
    if (parts_.control) return;
    stale_tables_ = static_cast<std::size_t>(
        std::ranges::count_if(state_.tables, [&](const auto& table) { return std::ranges::any_of(table.second.scans, is_stale); }));
  }

  void show_stale_tables() {
    const std::size_t tables = stale_tables_ + (parts_.keeper ? parts_.keeper->tables_that_may_differ() : 0);
    if (std::exchange(shown_tables_, tables) != tables)
      drift::show(context_.metrics(), drift::kTablesWithStaleRows, static_cast<double>(tables));
  }

  void pass_on(const CapturedBatch& captured, const RowKeeper::Emit& output) const {
    binlog::EventBytes rows{captured.rows};
    for (const CapturedBatch::Entry& entry : captured.entries) {
      const CapturedChange change{captured.groups[entry.group], entry.action, rows.take(entry.before_bytes), rows.take(entry.after_bytes)};
      if (parts_.keeper) parts_.keeper->take(change, output);
      else output(change);
    }
  }

  /// Converts the changes that `produce` passes to its argument, and emits those of all scans but the first.
  void emit(AnyBatch& first, const std::function<void(const RowKeeper::Emit&)>& produce) {
    std::vector<BatchPtr> batches(scans_.size());
    std::int64_t changes = 0;
    produce([&](const CapturedChange& change) {
      const auto index = static_cast<std::size_t>(change.group.shape->scan - scans_.data());
      if (index > 0 && !batches[index]) batches[index] = scans_[index].type->make();
      outputs_[index]->add(change, index == 0 ? first : *batches[index]);
      ++changes;
    });
    for (std::size_t index = 0; index < scans_.size() && outputs_[index]; ++index) {
      BatchPtr& batch = batches[index];
      outputs_[index]->finish(index == 0 ? &first : batch.get());
      if (!batch) continue;
      batch->origin = {split_, changes_};
      batch->times.resize(batch->size(), EventTime::min());
      context_.emit(scans_[index].port, std::move(batch));
    }
    changes_ += changes;
  }

  const std::vector<Scan>& scans_;
  const OptionalParts parts_;
  CaptureState& state_;
  OperatorContext& context_;
  const std::shared_ptr<const std::string> split_ = std::make_shared<const std::string>(CaptureSplit::kName);  // shared with the batches
  std::int64_t changes_;
  std::size_t stale_tables_ = 0;
  std::size_t shown_tables_ = 0;                      // the value of the gauge
  std::vector<std::unique_ptr<ScanOutput>> outputs_;  // the scan of parents, which is the last, has none
  Capture capture_;
  Feed<CapturedBatch> feed_;
};

}  // namespace

void CaptureSplit::check_login() const {
  const StopSignal stop;
  const Connection connection(options_.server, stop);
}

void CaptureSplit::begin(OperatorContext& context, std::vector<std::string> /*known*/) {
  std::vector<CaptureState>& stored = context.state().list<CaptureState>("capture", ChunkKind::Union);
  stored.resize(context.task() == 0 ? 1 : 0);
  if (options_.mirror) {
    mailbox_ = std::make_shared<databases::ReaderMailbox>();
    control_ = std::make_shared<databases::MirrorControl>(*options_.mirror, mirror_source(options_, stored, *mailbox_), mailbox_, context);
  }
  if (options_.make_keeper) keeper_ = options_.make_keeper(options_.scans, context.state());
  if (stored.empty()) return;
  state_ = &stored.front();
  if (std::ranges::none_of(options_.scans, [&](const Scan& scan) { return !scan.reads_parents() && has_started(*state_, scan); }))
    *state_ = {};
  if (keeper_) keeper_->start(*state_);
}

SourceConsistency CaptureSplit::consistency() const {
  if (state_ == nullptr) return SourceConsistency::BetweenTransactions;
  const auto awaits_copy = [&](const Scan& scan) { return !scan.skips_snapshot && !has_started(*state_, scan); };
  if (state_->is_copying() || std::ranges::any_of(options_.scans, awaits_copy)) return SourceConsistency::Copying;
  const bool is_inside = !state_->position.partial.empty() || (keeper_ && keeper_->is_retracting());
  return is_inside ? SourceConsistency::InsideTransaction : SourceConsistency::BetweenTransactions;
}

/// The number of the file, as in binlog.000042, followed by the offset within it.
std::uint64_t CaptureSplit::log_offset() const {
  constexpr unsigned kOffsetBits = 38;  // one transaction can extend a file far beyond its limit of 1 GiB
  if (state_ == nullptr) return 0;
  const std::string& file = state_->position.file;
  return (parse_whole<std::uint64_t>(file.substr(file.rfind('.') + 1)).value_or(0) << kOffsetBits) + state_->position.offset;
}

std::unique_ptr<AnySplitReader> CaptureSplit::open_capture(const SplitPosition& from, OperatorContext& context) {
  WEIR_CHECK(state_ != nullptr, "only the first task reads the binary log:", context.task());
  return std::make_unique<CaptureReader>(options_, *state_, from, context, OptionalParts{mailbox_, control_, keeper_});
}

}  // namespace weir::mysql::cdc
