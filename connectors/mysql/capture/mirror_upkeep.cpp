#include <weir/mysql/mirror_upkeep.hpp>

#include <weir/base/operator_warning.hpp>
#include <weir/mysql/read_view.hpp>

namespace weir::mysql::cdc {
namespace {

constexpr std::chrono::seconds kListTablesEvery{30};

}  // namespace

MirrorUpkeep::MirrorUpkeep(CaptureSession& session, SchemaTracker& schemas, LogReader& log)
    : session_(session),
      schemas_(schemas),
      log_(log),
      scan_(session.options.scans.front()),
      next_listing_(Clock::now() + kListTablesEvery) {
  session.capture.mailbox->set_server(session.server.identity());
  CascadeEffects(session).suspect_all();
}

void MirrorUpkeep::run() {
  constexpr Duration kRunEvery{20};
  if (Clock::now() < next_run_ || !session_.state.position.partial.empty()) return;
  for (databases::ReaderMailbox& mailbox = *session_.capture.mailbox; const auto request = mailbox.next(); mailbox.done()) {
    serve(*request);
    session_.flush();
  }
  limit_wait();
  find_readable_tables();
  next_run_ = Clock::now() + kRunEvery;
}

void MirrorUpkeep::serve(const databases::ReaderRequest& request) {
  using enum databases::ReaderRequest::Kind;
  if (request.kind == Mark) {
    ReadView(session_).await_commits();
    log_.catch_up();
    return session_.emit(scan_, {{}, std::string(request.mark.table.view())}, DatabaseAction::Mark, request.mark.after.view());
  }
  for (const auto& [key, table] : session_.state.tables) {
    if (table.scans.empty() || databases::table_id({}, table.name.table) != request.table) continue;
    const bool copies = request.kind == Copy;
    schemas_.policy().suspend(session_.edit(table.name), {.is_copying = copies, .in_background = copies, .is_skipped = !copies});
    return schemas_.resolve();
  }
}

void MirrorUpkeep::limit_wait() {
  if (!session_.state.is_copying()) {
    session_.state.position.has_copied = true;
    return waiting_since_.reset();
  }
  const std::optional<Duration>& wait = session_.options.mirror->copy_wait;
  if (!wait || !session_.state.position.has_copied) return;
  if (!waiting_since_) waiting_since_ = Clock::now();
  if (Clock::now() < *waiting_since_ + *wait) return;
  for (const auto& [key, table] : session_.state.tables) {
    if (table.scans.empty() || !table.scans.begin()->second.is_copying || table.scans.begin()->second.in_background) continue;
    session_.edit(table.name).scans.begin()->second.in_background = true;
    warn(session_.capture.name, "the copy of table '" + table.name.text() + "' continues in the background");
  }
}

/// A table that the user could not see is not held, but unknown, unless the log has shown it.
void MirrorUpkeep::find_readable_tables() {
  constexpr std::chrono::seconds kRetryEvery{3};
  if (Clock::now() < next_retry_) return;
  const Clock::time_point began = Clock::now();
  schemas_.retry_held_tables();
  if (began >= next_listing_) {
    std::vector<TableName> unknown = schemas_.list_tables();
    std::erase_if(unknown, [&](const TableName& name) { return session_.find(name) != nullptr || !session_.selects(scan_, name); });
    if (!unknown.empty()) log_.catch_up();  // which has them if they are new
    for (const TableName& name : unknown) schemas_.discover(name);
    next_listing_ = Clock::now() + kListTablesEvery;
  }
  schemas_.resolve();
  next_retry_ = Clock::now() + std::max<Clock::duration>(kRetryEvery, 20 * (Clock::now() - began));
}

}  // namespace weir::mysql::cdc
