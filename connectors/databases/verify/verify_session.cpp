#include <weir/connectors/verify_session.hpp>

#include <algorithm>
#include <random>

#include <weir/base/mapped.hpp>

namespace weir::databases {
namespace {

/// The name under which the target records the Marks of one source. It stays the same, so that few markers collect there.
std::string mark_lane(const ChangeWatch& watch) {
  static const std::uint32_t process = std::random_device()();
  return "verify-" + std::to_string(process) + "-" + std::to_string(std::hash<const void*>()(&watch));
}

std::uint64_t next_mark(const ChangeWatch& watch) {
  const auto now = std::chrono::duration_cast<std::chrono::microseconds>(std::chrono::system_clock::now().time_since_epoch());
  return std::max(watch.mark() + 1, static_cast<std::uint64_t>(now.count()));
}

}  // namespace

VerifySession::VerifySession(const VerifyLinks& links, const StopSignal& stop, Pause pause)
    : links_(links), pause_(std::move(pause)), source_(links.source(stop)), target_(links.target(stop)), server_(links.mailbox.server()) {}

void VerifySession::wait_until(const std::function<bool()>& condition) const {
  constexpr Duration kLongestPause{250};
  for (Duration pause{5}; !condition(); pause = std::min(pause + Duration(5), kLongestPause)) pause_(pause);
}

std::uint64_t VerifySession::synchronize() {
  const std::uint64_t number = next_mark(links_.watch);
  links_.mailbox.post({.kind = ReaderRequest::Kind::Mark,
                       .mark = {.action = DatabaseAction::Mark, .table = mark_lane(links_.watch), .after = std::to_string(number)}});
  wait_until([&] { return links_.watch.mark() >= number; });
  if (links_.mailbox.server() != server_) throw Failure("the job has changed to another source server");
  return number;
}

void VerifySession::begin_epoch(Purpose purpose) {
  const auto await_target = [&] {
    const std::string query = "SELECT 1 FROM weir_markers WHERE lane = '" + mark_lane(links_.watch) + "' AND number >= ";
    wait_until([&, number = std::to_string(synchronize())] { return !this->query(Side::Target, query + number).empty(); });
  };
  source_->end_snapshot();
  target_->end_snapshot();
  if (!began_) await_target();  // until then the catalog may lack tables
  read_catalog();
  watched_.clear();
  for (const auto& [id, table] : tables_) watched_[id] = table.source.version;
  links_.watch.start(mapped(tables_, [](const auto& entry) { return entry.second.source.definition; }));
  await_target();
  target_->begin_snapshot();
  source_->begin_snapshot();
  synchronize();
  changed_ = links_.watch.changed_rows();
  if (purpose == Purpose::Compare) links_.watch.ignore_rows();
  read_catalog();
  held_.clear();
  if (target_->has(OptionalTable::Backlog)) {
    for (const auto& row : query(Side::Target, "SELECT source_table FROM weir_mirror_backlog WHERE place = 0"))
      held_.insert(std::stoull(row[0].value()));
  }
  began_ = std::chrono::steady_clock::now();
}

void VerifySession::renew_epoch() {
  constexpr std::chrono::seconds kEpochLength{15};
  if (!began_ || std::chrono::steady_clock::now() > *began_ + kEpochLength) begin_epoch();
}

void VerifySession::read_catalog() {
  const std::string checksum = query(Side::Target, "SELECT SUM(checksum) FROM weir_mirror").at(0).at(0).value_or("0");
  if (checksum == catalog_checksum_) return;
  tables_.clear();
  for (const auto& row : query(Side::Target, "SELECT id, entry FROM weir_mirror")) {
    TargetTable table = table_of_entry(std::stoull(row[0].value()), row[1].value());
    const TableDefinition& source = table.source.definition;
    const bool is_complete = table.status == TargetTable::Status::Live && !table.has_ended && !table.is_incomplete;
    if (is_complete && links_.is_own(source)) tables_[source.id()] = std::move(table);
  }
  catalog_checksum_ = checksum;
}

const TargetTable* VerifySession::find(const std::string& table) const {
  const auto found = tables_.find(table);
  return found == tables_.end() || held_.contains(found->second.source.id) ? nullptr : &found->second;
}

std::vector<std::string> VerifySession::children_of(const std::string& table) const {
  std::vector<std::string> children;
  for (const auto& [id, child] : tables_) {
    if (std::ranges::count(child.source.definition.cascades, table, &UnloggedCascade::parent) > 0) children.push_back(id);
  }
  return children;
}

void VerifySession::require_undisturbed(const TargetTable& table) const {
  const std::string id = table.source.definition.id();
  const TargetTable* const current = find(id);
  if (current == nullptr || current->source.version != table.source.version || !watched_.contains(id) ||
      watched_.at(id) != table.source.version || links_.watch.is_disturbed(id))
    throw TableDisturbed("it was altered, truncated or rewritten during each attempt");
}

void VerifySession::repair(std::vector<ChangeWatch::Repair> repairs) {
  links_.watch.repair(std::move(repairs));
  links_.wake();
  wait_until([&] { return !links_.watch.has_repairs(); });
}

TargetDatabase::Rows VerifySession::query(Side side, const std::string& sql) {
  constexpr std::size_t kValueOverheadBytes = 6;  // of the protocols, roughly
  TargetDatabase::Rows rows = reader(side).run(sql);
  transferred_bytes_ += sql.size();
  for (const auto& row : rows) {
    for (const auto& value : row) transferred_bytes_ += kValueOverheadBytes + (value ? value->size() : 0);
  }
  return rows;
}

}  // namespace weir::databases
