#include <weir/postgres/replication_slot.hpp>

#include <algorithm>
#include <random>
#include <sstream>

#include <weir/base/hex.hpp>
#include <weir/base/text.hpp>
#include <weir/connectors/connector_terms.hpp>
#include <weir/postgres/unread_changes.hpp>

namespace weir::postgres {
namespace {

constexpr const char* kGeneratedSlot = "weir_auto_";  // the prefix of its name
constexpr Duration kDropTimeout{5'000};               // the end of the job waits for it
constexpr Duration kDropAgain{20};                    // between two checks whether the server has released the slot

struct SlotState {
  Lsn confirmed = 0;
  std::optional<std::string> reader;  // its process
  bool ours = false;                  // for pgoutput, in this database
  bool invalidated = false;
  bool synced = false;          // it is a standby's copy of the primary's
  bool lacks_failover = false;  // on a server that knows that
};

std::optional<SlotState> find_slot(Connection& server, const std::string& name) {
  const auto slots = server.run(
      "SELECT coalesce(confirmed_flush_lsn, '0/0'), active_pid, plugin = 'pgoutput' AND database = current_database(), "
      "wal_status = 'lost' OR to_jsonb(s) ->> 'invalidation_reason' IS NOT NULL, pg_is_in_recovery() AND to_jsonb(s) ->> 'synced' = "
      "'true', NOT pg_is_in_recovery() AND to_jsonb(s) ->> 'failover' = 'false' FROM pg_replication_slots s WHERE slot_name = " +
      quote_text(name));
  if (slots.empty()) return std::nullopt;
  const Tuple& slot = slots[0];
  return SlotState{
      parse_lsn(slot.at(0).value_or("")), slot.at(1), slot.at(2) == "t", slot.at(3) == "t", slot.at(4) == "t", slot.at(5) == "t"};
}

/// Throws a retryable Failure on a standby, which may still catch up or be replaced by the primary.
void wait_if_standby(Connection& server, const std::string& lack) {
  if (server.value("SELECT pg_is_in_recovery()") == "t") throw Failure(server.title() + " is a standby, and " + lack);
}

/// Returns the position at which the server's history left a timeline, or nothing if it never was on that timeline.
std::optional<Lsn> end_of_timeline(Connection& server, std::uint32_t timeline, std::uint32_t current) {
  if (timeline > current) return std::nullopt;
  std::istringstream history(server.run("TIMELINE_HISTORY " + std::to_string(current)).at(0).at(1).value_or(""));
  for (std::string line; std::getline(history, line);) {
    std::istringstream words(line);
    std::uint32_t left = 0;
    if (std::string lsn; words >> left >> lsn && left == timeline) return parse_lsn(lsn);
  }
  return std::nullopt;
}

void require_place(Connection& server, const CaptureSession& session, const CaptureProgress& table, const Tuple& identified) {
  const std::string system = identified.at(0).value_or("");
  const auto timeline = static_cast<std::uint32_t>(std::stoul(identified.at(1).value_or("0")));
  const Lsn place = std::max(table.place.lsn, table.ranges.back().lsn);
  const std::string job_is = "; the job has read up to " + lsn_text(place);
  const bool known = !table.server.system.empty();
  if (known && system != table.server.system)
    session.lose(server.title(), PositionLoss::Replaced, "its system identifier was " + table.server.system + " and is " + system);
  if (known && timeline != table.server.timeline) {
    const std::string old = "timeline " + std::to_string(table.server.timeline);
    const auto end = end_of_timeline(server, table.server.timeline, timeline);
    if (!end) wait_if_standby(server, "has not reached " + old);
    if (!end) session.lose(server.title(), PositionLoss::WentBack, "its history lacks " + old + ", which the job has read");
    if (*end < place) session.lose(server.title(), PositionLoss::WentBack, "it left " + old + " at " + lsn_text(*end) + job_is);
  }
  if (const Lsn end = parse_lsn(identified.at(2).value_or("")); end < place) {
    wait_if_standby(server, "its log ends before the job's position");
    session.lose(server.title(), PositionLoss::WentBack, "its log ends before the job's position, at " + lsn_text(end) + job_is);
  }
}

void require_unread_log(Connection& server, const CaptureSession& session, const std::optional<SlotState>& slot) {
  const std::string name = "replication slot '" + session.options().slot + "'";
  if (!slot) {
    wait_if_standby(server, "has no " + name);
    session.lose(server.title() + ": " + name, PositionLoss::Gone, "it kept the changes that the job has not read");
  }
  if (slot->invalidated)
    session.lose(server.title(), PositionLoss::Expired, "it has invalidated " + name + ", as it does beyond max_slot_wal_keep_size");
  if (const Lsn needed = needed_from(session.progress()); slot->confirmed > needed) {
    session.lose(
        server.title(), PositionLoss::Expired,
        name + " has advanced since this state was taken; it is at " + lsn_text(slot->confirmed) + ", the job at " + lsn_text(needed),
        "resume from the newest checkpoint");
  }
}

/// Nobody has chosen these names, so the slots of jobs that were abandoned are easily overlooked.
void report_inactive_slots(Connection& server, CaptureSession& session) {
  const auto names =
      server.value("SELECT string_agg(slot_name, ', ') FROM pg_replication_slots WHERE NOT active AND starts_with(slot_name, " +
                   quote_text(kGeneratedSlot) + ")");
  if (!names) return;
  session.hand_on(
      {{0, CaptureStep::Notice{CaptureStep::Notice::Kind::Caution,
                               server.title() + " retains WAL for the replication slots of jobs that are not running; if they " +
                                   "will not be resumed, drop them with pg_drop_replication_slot(): " + *names}}});
}

std::string slot_title(const Connection& server, const std::string& name) { return server.title() + ": replication slot '" + name + "' "; }

/// Returns the job's slot, if it exists. Throws unless the job can read it from its position.
std::optional<SlotState> find_usable_slot(Connection& server, const CaptureSession& session) {
  const CaptureOptions& options = session.options();
  const std::string about = slot_title(server, options.slot);
  std::optional<SlotState> slot = find_slot(server, options.slot);
  if (slot && !slot->ours)
    throw PermanentFailure(about + "is for another database or plugin; choose " + term::kOtherSlot.text(), term::kOtherSlot);
  if (slot && slot->synced) throw Failure(about + "cannot be read before this standby is promoted");
  if (slot && slot->reader && options.owns_slot()) {
    terminate_former_reader(server, session.owner(), *slot->reader);
    slot = find_slot(server, options.slot);
    if (slot && slot->reader) throw Failure(about + "is in use by another reader, process " + *slot->reader);
  }
  if (!slot && options.is_trial && session.begun())
    session.lose(server.title() + ": the replication slot of the trial", PositionLoss::Gone, "it was temporary");
  if (session.begun()) require_unread_log(server, session, slot);
  return slot;
}

/// A trial starts where the real job would. Only a snapshot makes it independent of the real slot.
Lsn require_trial_slot(Connection& server, CaptureSession& session) {
  TrialSlot& own = session.trial_slot();
  std::optional<SlotState> slot = find_slot(server, own.name());
  if (!slot) {
    const std::optional<SlotState> real = find_usable_slot(server, session);
    const bool copies = real && !real->invalidated && (session.begun() || session.options().starts_at_slot());
    own.create(session, copies ? session.options().slot : "");
    slot = find_slot(server, own.name());
  }
  if (!slot) throw Failure(slot_title(server, own.name()) + "was dropped as soon as it was created");
  if (session.begun()) require_unread_log(server, session, slot);
  return slot->confirmed;
}

[[noreturn]] void refuse_trial_without_publication(Connection& server, const CaptureSession& session, const std::string& tables) {
  const auto existing = server.value("SELECT string_agg(quote_literal(pubname), ', ' ORDER BY pubname) FROM pg_publication");
  session.refuse("a trial creates no publication, since it would remain on the server; set 'debezium.publication.name' to " +
                 (existing ? "one that has the job's tables (the database has " + *existing + "), or to " : "") +
                 "one that you create with CREATE PUBLICATION ... FOR TABLE " + tables + " WITH (publish_via_partition_root = true)");
}

/// A slot of the same name is another job's if it is on another server, or has advanced beyond all that this job has read.
bool is_slot_of(Connection& server, const SlotState& slot, const SlotProgress& read) {
  if (needed_from(read) == 0) return true;
  return slot.confirmed <= needed_from(read) && server.value("IDENTIFY_SYSTEM") == read.front().server.system;
}

}  // namespace

ServerIdentity identify_server(Connection& server, const CaptureSession& session) {
  const Tuple identified = server.run("IDENTIFY_SYSTEM").at(0);
  for (const CaptureProgress& table : session.progress()) {
    if (table.begun()) require_place(server, session, table, identified);
  }
  return {identified.at(0).value_or(""), static_cast<std::uint32_t>(std::stoul(identified.at(1).value_or("0")))};
}

void require_logical_log(Connection& server) {
  if (server.value("SHOW wal_level") != "logical")
    throw PermanentFailure(server.title() + " does not log changes; set wal_level = logical and restart it");
}

void check_slot(Connection& server, CaptureSession& session) {
  const CaptureOptions& options = session.options();
  if (!options.owns_slot()) return;
  const std::optional<SlotState> slot = find_usable_slot(server, session);
  if (session.has_slot()) return;
  if (slot && !slot->invalidated && !options.generates_slot) check_unread_changes(server, session);
  const std::string needed = std::to_string((slot ? 0 : 1) + (options.takes_snapshot() ? 1 : 0));
  if (server.value("SELECT count(*) + " + needed + " > current_setting('max_replication_slots')::int FROM pg_replication_slots") == "t")
    throw Failure(server.title() + " has too few free replication slots; drop one or increase max_replication_slots: the job needs " +
                  needed);
}

bool has_publication(Connection& server, const std::string& name) {
  return server.exists("SELECT FROM pg_publication WHERE pubname = " + quote_text(name));
}

void prepare_publication(Connection& server, CaptureSession& session, const std::vector<TableShape>& shapes) {
  std::set<std::string> lacking;
  for (std::size_t i = 0; i < session.tables(); ++i) {
    if (!session.progress()[i].is_bound() && shapes[i].publication.version.empty()) lacking.insert(session.table(i).name);
  }
  const bool has_none = std::ranges::all_of(shapes, [](const TableShape& shape) { return shape.publication.version.empty(); });
  if (lacking.empty() || (has_none && may_be_foreign(server, session))) return;
  try {
    publish(server, session, lacking);
  } catch (const ServerRefusal& refusal) {
    // During a backfill, two sources of the job may add a table at once. The next attempt finds it there.
    if (refusal.report().state == "42710" || refusal.report().state == "23505") throw Failure(refusal.what());
    throw;
  }
}

bool may_be_foreign(Connection& server, const CaptureSession& session) {
  return !session.begun() && !session.options().borrows_slot && session.options().publication.empty() &&
         server.exists("SELECT FROM pg_publication_tables WHERE pubname = " + quote_text(session.options().slot) + " LIMIT 1");
}

void publish(Connection& server, CaptureSession& session, const std::set<std::string>& tables) {
  const CaptureOptions& options = session.options();
  const std::string& name = options.publication_name();
  const std::string list = comma_list(tables, [](const std::string& table) { return "ONLY " + quote_table(table); });
  if (has_publication(server, name)) {
    if (options.rights == PublicationRights::CreateAndAlter && !options.is_trial && !tables.empty())
      session.run_telling_waits(server, "ALTER PUBLICATION " + quote_name(name) + " ADD TABLE " + list);
    return;
  }
  if (session.begun()) session.lose(session.server(), PositionLoss::Expired, "publication '" + name + "' no longer exists");
  if (options.is_trial) refuse_trial_without_publication(server, session, list);
  const std::string create =
      "CREATE PUBLICATION " + quote_name(name) + (tables.empty() ? "" : " FOR TABLE " + list) + " WITH (publish_via_partition_root = true)";
  if (options.rights == PublicationRights::None) session.refuse("there is no publication '" + name + "'; run " + create);
  session.run_telling_waits(server, create);
}

std::string generated_slot_name() {
  std::random_device random;
  std::string name = kGeneratedSlot;
  for (int byte = 0; byte < 8; ++byte) append_hex(name, static_cast<char>(random()));
  return name;
}

void drop_slot(const CaptureOptions& options, const SlotProgress& read) {
  const StopSignal stop;
  Connection server(options.server, stop, Connection::Mode::Replication);
  server.expect_answers_within(kDropTimeout);
  // The slot is in use until the server notices that the job has left. WAIT would also outlast another reader and then drop its slot, so
  // it serves only for a slot that the server is still creating for this job.
  std::optional<SlotState> slot = find_slot(server, options.slot);
  const bool is_unfinished = slot && slot->confirmed == 0 && options.generates_slot;
  for (Duration waited{0}; slot && slot->reader && !is_unfinished && waited < kDropTimeout && stop.sleep(kDropAgain); waited += kDropAgain)
    slot = find_slot(server, options.slot);
  if (slot && slot->ours) {
    if (!is_slot_of(server, *slot, read)) throw Failure(slot_title(server, options.slot) + "now belongs to another reader");
    server.run("DROP_REPLICATION_SLOT " + quote_name(options.slot) + (is_unfinished ? " WAIT" : ""));
  }
  if (options.generates_slot && options.publication.empty()) server.run("DROP PUBLICATION IF EXISTS " + quote_name(options.slot));
}

Lsn require_slot(Connection& server, CaptureSession& session) {
  if (session.options().is_trial) return require_trial_slot(server, session);
  const std::string& name = session.options().slot;
  const std::string about = slot_title(server, name);
  const bool is_owner = session.options().owns_slot();
  std::optional<SlotState> slot = find_usable_slot(server, session);
  if (!slot || slot->invalidated) {
    if (slot) {
      server.run("DROP_REPLICATION_SLOT " + quote_name(name));
      session.hand_on({{0, CaptureStep::Notice{CaptureStep::Notice::Kind::Caution, about + "was invalidated, and is recreated"}}});
    }
    if (session.options().generates_slot) report_inactive_slots(server, session);
    session.run_telling_waits(server, "CREATE_REPLICATION_SLOT " + quote_name(name) + " LOGICAL pgoutput NOEXPORT_SNAPSHOT");
    slot = find_slot(server, name);
    if (!slot) throw Failure(about + "was dropped as soon as it was created");
  } else if (is_owner && !session.has_slot() && session.options().unread == UnreadChanges::Discard) {
    const auto end = server.value("SELECT end_lsn FROM pg_replication_slot_advance(" + quote_text(name) + ", " + kLogEnd + ")");
    slot->confirmed = parse_lsn(end.value_or(""));
  }
  session.set_has_slot();
  // Standbys keep a copy of such a slot, so that the job outlasts a failover.
  if (slot->lacks_failover && is_owner) server.run("ALTER_REPLICATION_SLOT " + quote_name(name) + " (FAILOVER true)");
  return slot->confirmed;
}

SlotStart slot_to_read(Connection& server, CaptureSession& session) {
  const CaptureOptions& options = session.options();
  const Lsn confirmed = require_slot(server, session);
  if (options.owns_slot()) return {options.slot, confirmed};
  const std::string name = options.is_trial ? session.trial_slot().name() : options.slot;
  const std::string copy = (options.is_trial ? "weir_trial_" : "weir_backfill_") + std::to_string(server.process());
  const auto lsn =
      server.value("SELECT lsn FROM pg_copy_logical_replication_slot(" + quote_text(name) + ", " + quote_text(copy) + ", true)");
  return {copy, parse_lsn(lsn.value_or(""))};
}

}  // namespace weir::postgres
