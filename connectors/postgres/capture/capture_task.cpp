#include <weir/postgres/capture_task.hpp>

#include <weir/connectors/warning.hpp>
#include <weir/dataflow/downstream.hpp>
#include <weir/dataflow/drift_gauges.hpp>
#include <weir/dataflow/operator_clock.hpp>
#include <weir/dataflow/task_services.hpp>
#include <weir/graph/generated_slots.hpp>
#include <weir/graph/log_retention.hpp>
#include <weir/graph/run_cleanup.hpp>
#include <weir/postgres/replication_slot.hpp>

namespace weir::postgres {
namespace {

constexpr Duration kOwnerOpensWithin{20};  // between two checks whether the owner of a slot has its name

constexpr Lsn kWalSegmentBytes = Lsn{16} << 20;  // PostgreSQL's default; the server frees WAL in whole segments

bool ends_transaction(const Captured& captured) {
  return std::holds_alternative<CaptureStep::Passed>(captured.step.what) ||
         std::holds_alternative<CaptureStep::CopyEnds>(captured.step.what);
}

void drop_slot_or_warn(const CaptureOptions& options, const std::string& source, const SlotProgress& read = {}) {
  try {
    drop_slot(options, read);
  } catch (const std::exception& failure) {
    warn(source, "if replication slot '" + options.slot +
                     "' exists and no job needs it, drop it, because it retains WAL; the job could not: " + failure.what());
  }
}

}  // namespace

CaptureTask::CaptureTask(CaptureOptions options) : options_(std::move(options)) {
  if (!options_.retention) options_.retention = std::make_shared<LogRetention>();
  options_.borrows_slot = options_.retention->is_borrowed();
  options_.drops_slot = options_.drops_slot && options_.owns_slot();
  if (options_.generates_slot || is_slot_name(options_.slot)) return;
  throw PermanentFailure("PostgreSQL: .slot needs a name of up to 63 lowercase letters, digits and underscores, not " +
                         quoted_excerpt(options_.slot));
}

CaptureTask::~CaptureTask() {
  feed_.reset();
  // A named slot from which the job has not read may be another job's.
  if (!drops_slot_ || !session_ || session_->server().empty() || !(options_.generates_slot || session_->begun())) return;
  drop_slot_or_warn(options_, source_, session_->progress());
}

void CaptureTask::check_start(const StartCheck& check) const {
  const StopSignal stop;
  Connection server(options_.server, stop);
  if (check.kind != StartCheck::Kind::Fresh) return;
  for (const CapturedTable& table : options_.tables) {
    if (!table.pattern) server.find_table(table.name);
  }
}

void CaptureTask::declare_state(OperatorContext& context) {
  context_ = &context;
  source_ = context.name();
  options_.feeds_lasting_rows = !options_.tables.empty() && downstream_of(context).has_lasting_rows;  // a mirror replaces its rows
  progress_ = &context.state().list<CaptureProgress>("capture", ChunkKind::Union);
  if (context.task() != 0) progress_->clear();
  complete_ = needed_from(*progress_);
  generated_ = &context.state().list<std::string>("slot", ChunkKind::Union);
  if (context.task() != 0) generated_->clear();
  if (options_.generates_slot && !generated_->empty()) use_generated_slot(generated_->front());
  if (context.task() == 0) options_.retention->set_name(options_.slot);
  drops_slot_ = !context.checkpointed() && !options_.is_trial && (options_.drops_slot || options_.generates_slot);
  declare_more_state(context);
}

void CaptureTask::open(const std::string& split, const SplitPosition& from, OperatorContext& /*context*/) {
  split_ = std::make_shared<const std::string>(split);
  count_ = from.record;
  *progress_ = arrange(*progress_);
  if (std::ranges::any_of(*progress_, &CaptureProgress::has_stale_rows)) show_stale_tables();
}

void CaptureTask::use_generated_slot(const std::string& name) {
  options_.slot = name;
  context_->state().list<std::string>(generated_slot_annotation(name), ChunkKind::Union) = {name};
}

/// The name is stored before the slot is created, so that a job that is killed finds its slot again.
ReadResult CaptureTask::generate_slot() {
  if (needed_from(*progress_) != 0)
    throw PermanentFailure("source '" + source_ + "' has its position in a named replication slot; set 'slot.name' again and resume");
  use_generated_slot(generated_->emplace_back(generated_slot_name()));
  if (options_.is_trial) return ReadResult::more();  // no slot of that name is created
  const bool is_temporary = options_.cleanup->add([options = options_, source = source_] { drop_slot_or_warn(options, source); });
  if (!is_temporary && !drops_slot_ && !options_.drops_slot) {
    warn(source_, "no 'slot.name' is set, so the job creates replication slot '" + options_.slot +
                      "'; it retains WAL while the job is stopped, so drop it when you retire the job");
  }
  return ReadResult::store_position();
}

ReadResult CaptureTask::borrow_generated_slot() {
  const std::string name = options_.retention->borrowed_name();
  if (name.empty()) return ReadResult::cannot_read(kOwnerOpensWithin);
  use_generated_slot(generated_->emplace_back(name));
  return ReadResult::more();
}

void CaptureTask::start() {
  // Without a checkpoint, a restarted job would take the changes in its own slot for those of another reader (unread_changes.hpp).
  const bool may_be_refused = !options_.generates_slot && options_.refuses_superseding();
  stores_start_ = may_be_refused && options_.owns_slot() && !options_.starts_at_slot() && needed_from(*progress_) == 0;
  options_.retention->set_name(options_.slot);
  session_ = std::make_unique<CaptureSession>(options_, *progress_, *context_);
  feed_ = std::make_unique<Feed<Captured>>(*context_, [this, read = reader(*session_, places_)](Feed<Captured>& feed) {
    session_->attach(feed);
    places_.log_end = 0;
    read();
  });
}

ReadResult CaptureTask::read_steps(std::size_t most, const std::function<void(const Captured&)>& take) {
  if (options_.slot.empty()) return options_.borrows_slot ? borrow_generated_slot() : generate_slot();
  if (!feed_) start();
  std::size_t steps = feed_->readable(most, ends_transaction);
  if (steps == 0) {
    if (feed_->caught_up()) committed_.reset();
    return feed_->wait();
  }
  const Lsn segment = log_offset() / kWalSegmentBytes;
  for (; steps > 0; --steps) {
    const Captured& captured = *feed_->next();
    const CaptureStep& step = captured.step;
    const bool had_stale_rows = step.table < progress_->size() && (*progress_)[step.table].has_stale_rows;
    step.apply_to(*progress_);
    if (const auto* logged = std::get_if<CaptureStep::Logged>(&step.what)) committed_ = logged->transaction.committed;
    if (const auto* notice = std::get_if<CaptureStep::Notice>(&step.what)) report(*notice);
    if (const auto* restarted = std::get_if<CaptureStep::Restarted>(&step.what)) warn(source_, restarted->warning);
    if (const auto* unkept = std::get_if<CaptureStep::Unkept>(&step.what)) warn(source_, unkept->warning);
    if (step.table < progress_->size() && (*progress_)[step.table].has_stale_rows != had_stale_rows) show_stale_tables();
    take(captured);
    if (std::holds_alternative<CaptureStep::RangeBegins>(step.what) && std::exchange(stores_start_, false))
      return ReadResult::store_position();
    if (std::holds_alternative<CaptureStep::CopyEnds>(step.what)) break;  // a table that starts now stores its position first
    if (step.removes_all_rows()) break;                                   // the subclass may have rows to retract first
  }
  // Only checkpoints advance the slot, which also retains the WAL of other tables.
  if (log_offset() / kWalSegmentBytes != segment) context_->task_services().note_change();
  // While the source is behind, a table without records is not silent: the source is busy with others.
  if (!feed_->caught_up()) context_->forward({SplitEvent::Kind::Opened, split_, nullptr, SplitEvent::Input::OneSplit});
  if (!context_->checkpointed()) places_.confirmed = needed_from(*progress_);
  return ReadResult::more();
}

SplitLag CaptureTask::split_lag() const {
  const Lsn end = places_.log_end;
  if (end == 0) return {};
  SplitLag lag{.bytes = end - std::min(end, needed_from(*progress_))};
  if (lag.bytes > 0U && committed_) lag.overdue = Duration(wall_time(*context_).ms - committed_->ms);
  return lag;
}

/// Before the split is open, the progress lacks the tables that an upgrade has added. A source that is paused does not open it, and
/// must not keep the sinks from publishing.
SourceConsistency CaptureTask::consistency() const {
  if (context_->task() != 0) return SourceConsistency::BetweenTransactions;
  for (std::size_t index = 0; !split_ && index < options_.tables.size(); ++index) {
    const auto is_its_progress = [&](const CaptureProgress& table) { return declaration_of(options_, table) == index; };
    if (std::ranges::none_of(*progress_, is_its_progress)) return SourceConsistency::Copying;
  }
  return consistency_of(*progress_);
}

/// A job that seems healthy must not fill the server's disk.
void CaptureTask::limit_withheld_log() {
  constexpr Lsn kMaxWithheldBytes = Lsn{1} << 30;  // PostgreSQL's default max_wal_size
  const Lsn position = needed_from(*progress_);
  if (withheld_from_ == 0) withheld_from_ = position;
  if (position <= withheld_from_ + kMaxWithheldBytes) return;
  throw PermanentFailure("replication slot '" + options_.slot +
                         "' retains over 1 GB of WAL, because its changes are only in the job's temporary state; "
                         "run the job again with --state-dir or with 'scan.commit-despite-temporary-state' = 'true', or drop the slot");
}

void CaptureTask::on_snapshot(CheckpointId checkpoint) {
  if (withholds_acknowledgements(*context_)) return limit_withheld_log();
  frozen_.add(checkpoint, needed_from(*progress_));
  last_ = context_->last_snapshot() ? checkpoint : 0;
}

/// The slot stays one checkpoint behind, since a job falls back to that one if the newest cannot be read. A restored position is
/// not confirmed either: if it is that of a backfill, the old script may still take over again from an earlier one.
void CaptureTask::on_complete(CheckpointId checkpoint) {
  const std::optional<Lsn> covered = frozen_.take(checkpoint);
  if (!covered || context_->task() != 0) return;
  if (context_->task_services().flushes()) complete_ = *covered;  // the next job would repeat all changes that stay in the slot
  places_.confirmed = options_.retention->release(std::exchange(complete_, *covered));
  drops_slot_ = options_.drops_slot && checkpoint == last_;
}

void CaptureTask::report(const CaptureStep::Notice& notice) {
  using NoticeKind = CaptureStep::Notice::Kind;
  if (notice.kind == NoticeKind::Unlogged) count("unlogged_changes");
  if (notice.kind != NoticeKind::Superseded) return warn(source_, notice.text);
  count("superseded_changes");
  if (!superseded_.insert(notice.text).second) return;
  warn(source_, notice.text + ": an update is skipped, since the log omits its large values and the row has changed again; " +
                    "the later change follows. REPLICA IDENTITY FULL gives every update");
}

void CaptureTask::show_stale_tables() {
  const auto tables = std::ranges::count_if(*progress_, &CaptureProgress::has_stale_rows);
  drift::show(context_->metrics(), drift::kTablesWithStaleRows, static_cast<double>(tables));
}

void CaptureTask::count(const std::string& metric) {
  if (context_->metrics() == nullptr) return;
  const auto cell = context_->metrics()->metric({metric, MetricKind::Counter, 0, 0, {}, {}, {}});
  cell->add(cell->count, std::uint64_t{1});
}

}  // namespace weir::postgres
