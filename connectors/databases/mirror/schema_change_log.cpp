#include <weir/connectors/schema_change_log.hpp>

#include <weir/base/text.hpp>

namespace weir::databases {

std::optional<std::string> SchemaChangeLog::reason_to_hold(const SchemaChange& change, SchemaChangeBehavior behavior) {
  if (behavior != SchemaChangeBehavior::Exception || change.kind < SchemaChange::Kind::Rename) return std::nullopt;
  const std::string remedy = policy_.option().empty() ? "resume the job with another behavior"
                                                      : "set the live option " + policy_.option() + " to evolve or lenient";
  std::string text = "schema change held: " + change.text + "; to approve it, " + remedy;
  const std::scoped_lock lock(mutex_);
  if (held_.insert(change.version).second) reports_.push_back({text, "schema-held-" + std::to_string(change.version)});
  return text;
}

void SchemaChangeLog::admit(const SchemaChange& change, SchemaChangeBehavior behavior) {
  if (const auto reason = reason_to_hold(change, behavior)) throw Failure(*reason);
}

void SchemaChangeLog::report_table(SchemaVersion table, const std::string& text) {
  const std::scoped_lock lock(mutex_);
  reports_.push_back({"table " + text, "table-" + std::to_string(table) + "-" + std::to_string(schema_version_now())});
}

void SchemaChangeLog::published(const std::vector<SchemaChange>& changes, SchemaChangeBehavior behavior) {
  constexpr std::size_t kMostNames = 20;
  const auto is_new = [](const SchemaChange& change) { return change.kind == SchemaChange::Kind::NewTable; };
  const std::scoped_lock lock(mutex_);
  for (auto next = changes.begin(); next != changes.end();) {
    const SchemaChange& change = *next;
    // A report of new tables ends at the next other change, which may drop or rename a table whose name is then used again.
    std::vector<std::string> created;
    SchemaVersion last = change.version;  // for the token: a replay may join tables that were reported and later ones that were not
    if (!is_new(change)) ++next;
    for (; is_new(change) && next != changes.end() && (is_new(*next) || next->text.empty()); ++next) {
      if (!is_new(*next)) continue;
      created.push_back(next->text);
      last = next->version;
    }
    if (const std::size_t count = created.size(); count > kMostNames) {
      created.resize(kMostNames);
      created.back() += " and " + std::to_string(count - kMostNames) + " more";
    }
    if (change.text.empty()) continue;
    std::string text = is_new(change) ? "create table " + joined(created, ", ") : change.text;
    if (change.kind == SchemaChange::Kind::Destructive && behavior == SchemaChangeBehavior::Lenient) text += " (the target keeps the data)";
    reports_.push_back({"schema change: " + text, "schema-" + std::to_string(last)});
  }
}

std::vector<ChangeReport> SchemaChangeLog::take_reports() {
  const std::scoped_lock lock(mutex_);
  return std::exchange(reports_, {});
}

}  // namespace weir::databases
