#include <weir/postgres/unread_changes.hpp>

#include <weir/postgres/replication_slot.hpp>

namespace weir::postgres {
namespace {

constexpr const char* kMaxPeekedMessages = "100000";  // the server buffers them; a longer backlog counts as a match
constexpr const char* kAllChangeKinds = "IUDT";       // pgoutput's letters for insert, update, delete and truncate
constexpr const char* kRemovingKinds = "UDT";         // an update may change the key

enum class SlotBacklog : std::uint8_t { None, Found, OlderThanPublication };

SlotBacklog peek_backlog(Connection& server, const std::string& slot, const std::string& publication, const char* kinds) {
  try {
    const auto found =
        server.value("SELECT bool_or(strpos(" + quote_text(kinds) + ", chr(get_byte(data, 0))) > 0) OR count(*) >= " + kMaxPeekedMessages +
                     " FROM pg_logical_slot_peek_binary_changes(" + quote_text(slot) + ", NULL, " + kMaxPeekedMessages +
                     ", 'proto_version', '1', 'publication_names', " + quote_text(quote_name(publication)) + ")");
    return found == "t" ? SlotBacklog::Found : SlotBacklog::None;
  } catch (const ServerRefusal& refusal) {
    server.go_on();
    // After any other error, changes cannot be ruled out.
    return refusal.report().state == "42704" ? SlotBacklog::OlderThanPublication : SlotBacklog::Found;
  }
}

std::string about_unread(const CaptureOptions& options) { return "replication slot '" + options.slot + "' has unread changes"; }

[[noreturn]] void refuse_unread(const CaptureSession& session, const std::string& explanation) {
  session.refuse(about_unread(session.options()) + explanation +
                 "; to discard them, drop the slot or set 'slot.unread-changes' = 'discard'");
}

std::string advice_on_applying(const CaptureOptions& options, const std::string& publication) {
  if (options.tables.empty()) return "; to apply them, resume the job that has read the slot";  // a whole database needs its snapshot
  return "; to apply them, resume the job that has read the slot, or set 'debezium.publication.name' = '" + publication +
         "' and 'scan.startup.mode' = 'committed-offset' (in C++, .publication and .start)";
}

/// A job that only prints, or fills views or new files, may start over on its own slot.
void report_superseded(CaptureSession& session) {
  const CaptureOptions& options = session.options();
  const std::string skipped = " that the snapshot of a new job skips, so deleted rows stay in a target that is already filled";
  if (options.refuses_superseding()) refuse_unread(session, skipped + advice_on_applying(options, options.publication_name()));
  session.hand_on(
      {{0, CaptureStep::Notice{CaptureStep::Notice::Kind::Caution, session.server() + ": " + about_unread(options) + skipped}}});
}

/// The slot does not record which publication its reader has used, so each is tried, Debezium's default first.
void refuse_changes_of_other_publications(Connection& server, const CaptureSession& session) {
  const CaptureOptions& options = session.options();
  for (const Tuple& row : server.run("SELECT pubname FROM pg_publication ORDER BY pubname <> 'dbz_publication', oid")) {
    const std::string name = row.at(0).value_or("");
    if (peek_backlog(server, options.slot, name, kAllChangeKinds) == SlotBacklog::Found)
      refuse_unread(session, " of publication '" + name + "', which this job would skip" + advice_on_applying(options, name));
  }
}

}  // namespace

void check_unread_changes(Connection& server, CaptureSession& session) {
  const CaptureOptions& options = session.options();
  if (options.unread == UnreadChanges::Discard) return;
  if (!options.takeover_problem.empty()) {
    session.refuse("the job cannot take over replication slot '" + options.slot + "': " + options.takeover_problem +
                   "; if the earlier rows do not matter, set 'scan.startup.mode' = 'latest-offset'");
  }
  const std::string& publication = options.publication_name();
  // From version 18 on, the server skips the changes of a missing publication instead of failing at the first.
  const bool can_peek =
      has_publication(server, publication) || server.value("SELECT current_setting('server_version_num')::int < 180000") == "t";
  const SlotBacklog backlog =
      can_peek ? peek_backlog(server, options.slot, publication, kRemovingKinds) : SlotBacklog::OlderThanPublication;
  if (backlog == SlotBacklog::Found && options.takes_snapshot()) report_superseded(session);
  if (backlog == SlotBacklog::None || (backlog == SlotBacklog::Found && has_publication(server, publication))) return;
  refuse_changes_of_other_publications(server, session);
  if (options.starts_at_slot() || options.unread == UnreadChanges::Fail)
    refuse_unread(session, " that the server cannot decode, because publication '" + publication + "' did not exist when they were made");
}

}  // namespace weir::postgres
