#include <weir/connectors/mirror_transaction.hpp>

#include <algorithm>

#include <weir/base/mapped.hpp>
#include <weir/base/parse_whole.hpp>
#include <weir/connectors/schema_evolution.hpp>
#include <weir/connectors/table_placement.hpp>

namespace weir::databases {
namespace {

/// The lane whose marker counts the bytes that are published beyond a marker of the parcel's own lane.
std::string partial_lane(const Parcel& parcel, std::uint64_t marker) { return parcel.lane + "+" + std::to_string(marker); }

}  // namespace

bool MirrorTransaction::run(const ReadParcels& read) {
  target_.database.begin();
  try {
    if (write(read)) {
      target_.database.commit();
      return true;
    }
  } catch (const TableFault& fault) {
    // A held table is not written, so a second fault comes from the table of the backlog.
    if (knowledge_.faults.contains(fault.table) && fault.is_lock) throw Failure(fault.what());
    if (knowledge_.faults.contains(fault.table)) throw;
    const std::vector<TargetTable*> tables = target_.catalog.tables_of(fault.table);
    const std::string name = tables.empty() ? "a table" : "'" + tables.front()->definition.id() + "'";
    if (fault.is_lock) add_fault(fault.table, TableHold::Cause::Lock, "another session has locked " + name + ": " + fault.what());
    else add_fault(fault.table, TableHold::Cause::Error, fault.what());
    knowledge_.has_met_lock = knowledge_.has_met_lock || fault.is_lock;
  } catch (const LockTimeout&) {
    if (std::exchange(knowledge_.has_met_lock, true)) throw;  // the lock is on one of the mirror's own tables
  }
  target_.database.roll_back();
  target_.catalog.forget();
  return false;
}

bool MirrorTransaction::write(const ReadParcels& read) {
  target_.catalog.refresh();
  target_.catalog.identify_after_reading();
  holds_.emplace(target_, backlog_.read_holds(), knowledge_.mirror);
  if (knowledge_.has_met_lock) target_.database.shorten_lock_waits();
  target_.database.run("SAVEPOINT weir_mirror");
  const auto is_held = [&](const auto& failed) { return holds_->is_held(failed.first); };
  if (knowledge_.faults.empty() && std::ranges::all_of(target_.database.failed_alterations(), is_held)) open_writer();
  read_pass(read);
  if (!writer_) {
    target_.database.run("ROLLBACK TO SAVEPOINT weir_mirror");
    if (!prepare()) return false;
    is_first_pass_ = false;
    open_writer();
    if (!released_.empty()) {
      backlog_.read(released_, last_commit_, [&](std::string_view changes) {
        while (!changes.empty()) writer_->add(take_change(changes));
        writer_->flush();
      });
      backlog_.remove(released_, last_commit_);
    }
    read_pass(read);
  }
  finish();
  if (const auto violation = target_.database.check_deferred_constraints()) throw_fault_of(*violation);
  return true;
}

/// If the referencing table is held already, the referenced one has lost a row that it still needs.
void MirrorTransaction::throw_fault_of(const ConstraintViolation& violation) const {
  const TargetDialect& dialect = target_.database.dialect();
  for (const TargetName& name : violation.tables) {
    for (const auto& [id, table] : target_.catalog.tables) {
      if (dialect.quoted(table.stored_as) == dialect.quoted(name) && !holds_->is_held(table.source.id))
        throw TableFault(table.source.id, violation.message);
    }
  }
  throw PermanentFailure(violation.message);
}

void MirrorTransaction::open_writer() {
  using enum ChangeApplier::Sending;
  const auto was_locked = [&](SchemaVersion table) { return holds_->stored().at(table).cause == TableHold::Cause::Lock; };
  const bool expects_lock = knowledge_.has_met_lock || std::ranges::any_of(released_, was_locked);
  writer_.emplace(target_, letters_, knowledge_.with_letters, expects_lock ? ByTable : Together);
}

void MirrorTransaction::read_pass(const ReadParcels& read) {
  backlog_.discard();
  locks_.clear();
  all_locks_ = 0;
  try {
    read();
  } catch (const LockLimitReached&) {
    outcome_.has_left_changes = true;
  }
}

/// Runs the DDL for the backlog that is applied, and for the events of the tables that are not held.
bool MirrorTransaction::prepare() {
  plan_holds();
  std::vector<SchemaEvent> events;
  if (!released_.empty()) {
    // A backlog shrinks however fast its table changes.
    constexpr std::uint64_t kLeastAppliedBytes = 32 << 20;
    const auto [last_commit, has_more] = backlog_.oldest_transactions(released_, kLeastAppliedBytes + 2 * held_bytes_);
    last_commit_ = last_commit;
    backlog_.read(released_, last_commit_, [&](std::string_view changes) {
      while (!changes.empty()) {
        if (StagedChange change = take_change(changes); change.event) events.push_back(*std::move(change.event));
      }
    });
    for (const SchemaVersion table : has_more ? released_ : std::set<SchemaVersion>())
      holds_->hold(table, TableHold::Cause::CatchingUp, "its backlog is being applied");
  }
  for (const StagedChange& change : collected_) {
    const bool is_wanted = !holds_->is_discarded(change.table) || change.row.action == DatabaseAction::Suspend;
    if (change.event && is_wanted && !holds_->is_held(change.table)) events.push_back(*change.event);
  }
  return plan_ddl(events);
}

void MirrorTransaction::plan_holds() {
  for (const StagedChange& change : collected_) holds_->take(change);
  for (const auto& [table, fault] : knowledge_.faults) holds_->hold(table, fault.cause, fault.reason);
  for (const SchemaVersion table : holds_->discarded()) {
    // The catalog is ahead of a table whose DDL has failed, so the table can no longer be used.
    if (!target_.database.failed_alterations().contains(table)) continue;
    target_.database.discard_alterations(table);
    std::erase_if(target_.catalog.tables, [&](const auto& entry) { return entry.second.source.id == table; });
  }
  if (!holds_->released().empty()) target_.database.shorten_lock_waits();
  target_.database.retry_alterations(holds_->released());
  for (const auto& [table, error] : target_.database.failed_alterations()) {
    if (!target_.catalog.tables_of(table).empty() || holds_->stored().contains(table)) holds_->hold(table, TableHold::Cause::Error, error);
  }
  holds_->follow_links();
  released_ = holds_->released();
}

/// Continues after a fault, so that one attempt finds the faults of all tables.
bool MirrorTransaction::plan_ddl(const std::vector<SchemaEvent>& events) {
  const std::size_t known_faults = knowledge_.faults.size();
  SchemaEvolution evolution(target_, events);
  target_.database.run("SAVEPOINT weir_planning");
  for (const SchemaEvent& event : events) {
    if (knowledge_.faults.contains(event.table.id)) continue;
    const SchemaChange& change = outcome_.changes.emplace_back(event.describe());
    if (const auto reason = log_.reason_to_hold(change, target_.behavior)) {
      add_fault(event.table.id, TableHold::Cause::Approval, *reason);
      continue;
    }
    try {
      evolution.plan(event);
    } catch (const Rejection& rejection) {
      add_fault(event.table.id, TableHold::Cause::Error, rejection.what());
      target_.database.run("ROLLBACK TO SAVEPOINT weir_planning");  // it may have been the server's
    } catch (const LockTimeout& timeout) {
      throw TableFault(event.table.id, timeout);
    }
  }
  if (knowledge_.faults.size() > known_faults) return false;
  alter(evolution.take_statements());
  return true;
}

void MirrorTransaction::finish() {
  backlog_.flush();
  outcome_.rejections = writer_->rejections();
  outcome_.may_change_states = !is_first_pass_ || writer_->has_touched_letters();
  if (is_first_pass_) return;
  backlog_.write_holds(holds_->stored(), holds_->holds());
  const std::vector<SchemaVersion> held = map_keys(holds_->holds());
  TablePlacement placement(target_, {held.begin(), held.end()});
  const std::vector<TableStatement> statements = placement.place();
  outcome_.warnings = placement.warnings();
  alter(statements);
}

void MirrorTransaction::alter(const std::vector<TableStatement>& statements) {
  target_.catalog.save();
  if (!statements.empty()) target_.database.alter(statements);
  target_.catalog.identify_tables();
}

std::uint64_t MirrorTransaction::take(const Parcel& parcel) {
  const std::uint64_t marker = target_.database.marker(parcel.lane);
  if (marker < parcel.after) {
    throw PermanentFailure(target_.database.properties().title +
                           " has lost changes that it had committed; start the job without its state to copy the source again");
  }
  if (marker > parcel.after) {
    for (std::string_view changes = parcel.rows; is_first_pass_ && !changes.empty();) {
      const StagedChange change = take_change(changes);  // the attempt that committed it may not have reported it
      if (change.event && !holds_->is_held(change.table)) outcome_.changes.push_back(change.event->describe());
    }
    return std::min(marker, parcel.number);  // later parcels may have unreported changes too
  }
  std::string_view changes = unpublished_changes(parcel);
  while (!changes.empty()) {
    const std::size_t offset = parcel.rows.size() - changes.size();
    const StagedChange change = take_change(changes);
    if (has_lock_for(change)) {
      take(change);
      continue;
    }
    if (writer_) writer_->flush();
    set_marker(partial_lane(parcel, parcel.after), offset);
    throw LockLimitReached();
  }
  if (writer_) writer_->flush();
  target_.database.set_marker(parcel);
  return parcel.number;
}

/// Another attempt may have cut the parcels differently, so its transaction may have ended in a later one.
std::string_view MirrorTransaction::unpublished_changes(const Parcel& parcel) {
  if (target_.database.properties().most_locks == SIZE_MAX) return parcel.rows;
  const std::uint64_t published = target_.database.marker(partial_lane(parcel, parcel.after));
  if (published > parcel.rows.size()) set_marker(partial_lane(parcel, parcel.number), published - parcel.rows.size());
  return std::string_view(parcel.rows).substr(std::min<std::size_t>(published, parcel.rows.size()));
}

/// Both passes must end at the same change, so this does not depend on which tables are held.
bool MirrorTransaction::has_lock_for(const StagedChange& change) {
  constexpr std::size_t kLocksForRows = 2;  // the table and its primary key
  constexpr std::size_t kLocksForDdl = 10;  // also those for large values and types, and of a table that replaces it
  const bool needs_ddl = change.event && (!change.event->keeps_version() || change.event->action == DatabaseAction::CopyEnd);
  const std::size_t needed = needs_ddl ? kLocksForDdl : change.is_row() ? kLocksForRows : 0;
  std::size_t& taken = locks_[change.table];
  if (needed <= taken) return true;
  if (taken == 0 && all_locks_ > 0 && all_locks_ + needed > target_.database.properties().most_locks) return false;
  all_locks_ += needed - std::exchange(taken, needed);
  return true;
}

void MirrorTransaction::take(const StagedChange& change) {
  const DatabaseAction action = change.row.action;
  if (action == DatabaseAction::Mark) {
    if (writer_) set_marker(std::string(change.row.before), parse_whole<std::uint64_t>(change.row.after).value_or(0));
    return;
  }
  if (is_first_pass_ && holds_->is_held(change.table)) held_bytes_ += change.bytes.size();
  if (is_first_pass_ && !change.is_row()) {
    writer_.reset();
    std::string_view bytes = collected_bytes_.emplace_back(change.bytes);
    collected_.push_back(take_change(bytes));
    if (change.table == knowledge_.mirror && change.event && !change.event->before) outcome_.creates_mirror = true;
  }
  if (!writer_ || change.is_command()) return;
  if (holds_->is_held(change.table)) backlog_.append(change.table, change.bytes);
  else if (!holds_->is_discarded(change.table) || action == DatabaseAction::Suspend) writer_->add(change);
}

void MirrorTransaction::add_fault(SchemaVersion table, TableHold::Cause cause, const std::string& reason) {
  knowledge_.faults.try_emplace(table, TableHold{cause, reason});
}

void MirrorTransaction::set_marker(const std::string& lane, std::uint64_t number) {
  target_.database.set_marker({lane, target_.database.marker(lane), number, {}});
}

}  // namespace weir::databases
