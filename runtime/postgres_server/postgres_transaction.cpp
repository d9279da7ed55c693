#include <weir/shell/postgres_transaction.hpp>

#include <algorithm>

#include <weir/base/mapped.hpp>
#include <weir/shell/postgres_error.hpp>

namespace weir::shell {
namespace {

constexpr std::size_t kMostSavepoints = 1000;
constexpr std::size_t kLongestSavepointName = 63;  // bytes; PostgreSQL also ignores the rest
constexpr const char* kIsolationSetting = "transaction_isolation";

}  // namespace

PostgresTransaction::PostgresTransaction(const SessionSettings& at_start)
    : at_start_(std::make_shared<const SessionSettings>(at_start)), committed_(at_start_), scope_{at_start_, at_start_} {}

PostgresTransaction::SettingsPtr PostgresTransaction::with(const SettingsPtr& settings, const sql::PostgresAssignment& assignment) const {
  if (assignment.name == "all" && !assignment.value) return at_start_;
  SessionSettings changed = *settings;
  if (assignment.value) changed.assign(assignment.name, *assignment.value);
  else changed.restore(assignment.name, *at_start_);
  return std::make_shared<const SessionSettings>(std::move(changed));
}

void PostgresTransaction::set(const sql::PostgresAssignment& assignment) {
  const std::string isolation = settings()->value_of(kIsolationSetting);
  SettingsPtr changed = with(scope_.current, assignment);
  if (status_ != Status::Idle && changed->value_of(kIsolationSetting) != isolation) {
    if (assignment.name != kIsolationSetting) changed = with(changed, {kIsolationSetting, isolation});
    else if (snapshot_) throw PostgresFailure("25001", "the isolation level must be set before the transaction's first query");
  }
  scope_.current = std::move(changed);
  if (!assignment.is_local && assignment.name != kIsolationSetting) scope_.lasting = with(scope_.lasting, assignment);
}

std::shared_ptr<ReadSnapshot> PostgresTransaction::snapshot() {
  if (status_ == Status::Idle || settings()->value_of(kIsolationSetting).starts_with("read")) return nullptr;
  if (settings()->reading == sql::Reading::Live)
    throw PostgresFailure("0A000", "live reads are not repeatable; use READ COMMITTED, or SET read = 'checkpoint'");
  if (!snapshot_) snapshot_ = QueryRunner::snapshot();
  return snapshot_;
}

std::vector<std::string> PostgresTransaction::deferred_definitions() const {
  return mapped(scope_.edits, [](const ViewEdit& edit) { return edit.view.definition; });
}

void PostgresTransaction::commit() {
  committed_ = scope_.current = scope_.lasting;
  scope_.edits.clear();
  savepoints_.clear();
  snapshot_.reset();
  status_ = Status::Idle;
}

/// The legacy dialect does not roll back these two settings.
void PostgresTransaction::restore(const Scope& earlier) {
  const SettingsPtr before = std::exchange(scope_, earlier).lasting;
  for (const char* name : {"read", "statement_timeout"}) {
    if (before->is_legacy() && before->value_of(name) != scope_.lasting->value_of(name)) set({name, before->value_of(name)});
  }
}

void PostgresTransaction::roll_back() {
  restore({committed_, committed_});
  commit();
}

void PostgresTransaction::fail() {
  if (settings()->is_legacy()) return;
  if (status_ == Status::Idle) roll_back();
  else status_ = Status::Failed;
}

void PostgresTransaction::save(const std::string& savepoint) {
  if (status_ == Status::Idle && !settings()->is_legacy()) throw PostgresFailure("25P01", "SAVEPOINT needs a transaction block");
  if (savepoints_.size() == kMostSavepoints) savepoints_.erase(savepoints_.begin());  // JDBC's autosave never releases any
  savepoints_.emplace_back(savepoint.substr(0, kLongestSavepointName), scope_);
}

void PostgresTransaction::drop_savepoints_after(const std::string& savepoint) {
  const std::string name = savepoint.substr(0, kLongestSavepointName);
  if (std::ranges::count(savepoints_, name, &std::pair<std::string, Scope>::first) == 0)
    throw PostgresFailure("3B001", "there is no savepoint '" + name + "'");
  while (savepoints_.back().first != name) savepoints_.pop_back();
}

void PostgresTransaction::release(const std::string& savepoint) {
  drop_savepoints_after(savepoint);
  savepoints_.pop_back();
}

void PostgresTransaction::roll_back_to(const std::string& savepoint) {
  drop_savepoints_after(savepoint);
  restore(savepoints_.back().second);
  if (status_ == Status::Failed) status_ = Status::Open;
}

}  // namespace weir::shell
