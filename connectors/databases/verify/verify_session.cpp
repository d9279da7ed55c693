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
    : links_(links), pause_(std::move(pause)), source_{links.source(stop)}, target_(links.target(stop)), server_(links.mailbox.server()) {}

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
  const auto await_target = [&] { wait_until([&, number = synchronize()] { return target_->has_mark(mark_lane(links_.watch), number); }); };
  source_.reader->end_snapshot();
  target_->end_snapshot();
  if (!began_) await_target();  // until then the catalog may lack tables
  read_catalog();
  watched_.clear();
  for (const auto& [id, table] : tables_) watched_[id] = table.version;
  links_.watch.start(mapped(tables_, [](const auto& entry) { return entry.second.definition; }));
  await_target();
  target_->begin_snapshot();
  source_.reader->begin_snapshot();
  synchronize();
  for (auto& [id, rows] : changed_) rows.clear();
  for (auto& [id, rows] : links_.watch.changed_rows()) changed_[id] = std::move(rows);
  if (purpose == Purpose::Compare) links_.watch.ignore_rows();
  read_catalog();
  held_ = target_->held_tables();
  began_ = std::chrono::steady_clock::now();
}

void VerifySession::renew_epoch() {
  constexpr std::chrono::seconds kEpochLength{15};
  if (!began_ || std::chrono::steady_clock::now() > *began_ + kEpochLength) begin_epoch();
}

void VerifySession::read_catalog() {
  tables_.clear();
  for (const SourceTable& table : target_->tables()) {
    if (links_.is_own(table.definition)) tables_[table.definition.id()] = table;
  }
}

const SourceTable* VerifySession::find(const std::string& table) const {
  const auto found = tables_.find(table);
  return found == tables_.end() || held_.contains(found->second.id) ? nullptr : &found->second;
}

std::vector<std::string> VerifySession::children_of(const std::string& table) const {
  std::vector<std::string> children;
  for (const auto& [id, child] : tables_) {
    if (std::ranges::count(child.definition.cascades, table, &UnloggedCascade::parent) > 0) children.push_back(id);
  }
  return children;
}

void VerifySession::require_undisturbed(const SourceTable& table) const {
  const std::string id = table.definition.id();
  const SourceTable* const current = find(id);
  if (current == nullptr || current->version != table.version || !watched_.contains(id) || watched_.at(id) != table.version ||
      links_.watch.is_disturbed(id))
    throw TableDisturbed("it was altered, truncated or rewritten during each attempt");
}

void VerifySession::repair(std::vector<ChangeWatch::Repair> repairs) {
  links_.watch.repair(std::move(repairs));
  links_.wake();
  wait_until([&] { return !links_.watch.has_repairs(); });
}

}  // namespace weir::databases
