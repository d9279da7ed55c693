// Turns the text of a script into its steps: texts to print, catalogs to change and jobs to run, in order. The whole script is planned
// before any of it runs. Apart from table statistics, external catalogs and user code, planning reads no file, clock or environment.
// Given the plan record, the catalog snapshot and the code of a job, every node of a cluster therefore derives the same job.
//
// Consecutive INSERTs and SELECTs form one job, and share their sources. The job ends, and the next statement begins a new one,
//   - after each INSERT, statement set or SELECT if 'table.dml-sync' is set;
//   - if the job's input is bounded, also after a SELECT, and before a statement that reads what the job writes or writes what it reads.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <weir/sql/catalog_snapshot.hpp>
#include <weir/sql/job_planner.hpp>
#include <weir/sql/lexer.hpp>
#include <weir/sql/stored_catalog.hpp>
#include <weir/sql/user_code.hpp>

namespace weir {
class Options;
}

namespace weir::sql {

/// A script to plan. A value type.
struct Script {
  std::string name;  // in messages
  std::string text;
  std::string time_zone = "UTC";  // until a SET changes it
  /// The names of the states from which its jobs are restored. A join orders its keys as its stored state does.
  std::set<std::string> stored_states = {};
  /// The plan records (dataflow/plan_record.hpp) of the jobs that have started before, by their index in the script.
  std::map<std::size_t, std::string> stored_plans = {};
  bool reads_statistics = true;  // for the joins in batch mode whose order no record has
  /// Returns the catalog snapshot (catalog_snapshot.hpp) of an earlier run, given the settings of the script's last job. It is called
  /// before planning, and only if the script creates a catalog.
  std::function<std::string(const ScriptSettings&)> stored_catalogs = {};
  bool reads_catalogs = true;           // may ask the servers of external catalogs for what that snapshot lacks
  std::shared_ptr<UserCode> code = {};  // loads functions in Java and Python; shared by the copies of this script, and may be null
  StoredObjects stored_objects = {};    // of the cluster's catalog; empty outside a cluster
  /// Whether the job continues from existing state, so that DDL in external catalogs must not fail or destroy data when it is repeated.
  /// It is called like `stored_catalogs`. A snapshot that has an answer overrides it.
  std::function<bool(const ScriptSettings&)> continues = {};
  std::size_t replayed_bytes = 0;  // the statements before this offset have run before, and only restore the definitions of a session
};

struct ScriptJob {
  PlannedJob planned;
  ScriptSettings settings;                // as of its last statement
  Location location;                      // the location of its first statement
  std::vector<CatalogObject> views = {};  // the materialized views that it maintains, on a cluster
  bool bounded = false;
};

struct ScriptStep {
  std::string printed = {};
  std::optional<ScriptJob> job = {};
  std::vector<DescribedColumn> described = {};  // the result of a DESCRIBE
  std::optional<CatalogStep> change = {};
};

struct PlannedScript {
  std::shared_ptr<const ScriptText> text;  // keeps the locations below valid
  std::vector<ScriptStep> steps = {};
  std::vector<Notice> notices = {};
  std::vector<syntax::Name> secrets = {};      // the keys of options that hold a password
  std::string catalogs = {};                   // the catalog snapshot; empty if no external catalog was read
  std::shared_ptr<StoredCatalog> stored = {};  // null outside a cluster; shared by the copies of this value
  std::set<std::string> datasets = {};         // that its jobs read and write; see table_dataset.hpp

  std::vector<const ScriptJob*> jobs() const;
  /// On a cluster, these return the fields `stored` and `links` of a job's bundle.
  std::string stored_text() const;
  std::string links_text(const ScriptJob& job) const;
};

/// Up to ten errors, each with its location and its marked source line. The details are those of the first.
class ScriptErrors final : public PermanentFailure {
 public:
  /// An error with byte offsets instead of a Location, which would not outlive planning. `end` is 0 if there is no location.
  struct Entry {
    std::string message;
    std::uint32_t begin = 0;
    std::uint32_t end = 0;
    SharedErrorDetails details = {};
  };

  explicit ScriptErrors(const std::vector<SqlError>& errors);
  /// Returns the first error as `q.sql:3:1: what is wrong`.
  const std::string& in_one_line() const { return first_; }
  const std::vector<Entry>& entries() const { return entries_; }

 private:
  std::string first_;
  std::vector<Entry> entries_;
};

/// Returns the distinct NAMEs of all `${NAME}`, in order. Throws Failure if the script is too long.
std::vector<std::string> placeholders_of(const Script& script);

/// Throws ScriptErrors, and whatever `placeholders` throws. Models declare their live options in `options`. Thread-safe.
PlannedScript plan_script(const Script& script, const Placeholders& placeholders, const rows::TableConnectors& connectors,
                          const Options* options = nullptr);

struct ParsedScript;

struct ScriptMessages {
  std::vector<SqlError> errors;
  std::vector<Notice> notices;
};

/// Plans the statements that could be parsed, without a limit on the number of errors. Call it within run_on_deep_stack().
ScriptMessages messages_of_planning(const Script& script, const ParsedScript& parsed, const rows::TableConnectors& connectors);

}  // namespace weir::sql
