// From the text of a script to what is to be done: texts to print and jobs to run, in order. All of a script is checked and planned
// before any of it runs, and planning looks at no file, clock or environment, so every node of a cluster comes to the same jobs.
//
// INSERTs and SELECTs join one job, and share what they read. That job ends, and the next statement begins another,
//   - behind each INSERT, statement set or SELECT under 'table.dml-sync';
//   - if the job's input is bounded, also behind a SELECT, and before a statement that reads what the job writes or writes what it reads.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <weir/sql/job_planner.hpp>
#include <weir/sql/lexer.hpp>

namespace weir {
class Options;
}

namespace weir::sql {

/// A value.
struct Script {
  std::string name;  // in messages
  std::string text;
  std::string time_zone = "UTC";  // until SET says otherwise
  /// The names of the states that its jobs are restored from. A join orders its keys as its stored state does.
  std::set<std::string> stored_states = {};
};

struct ScriptJob {
  PlannedJob planned;
  ScriptSettings settings;  // at its last statement
  Place place;              // of its first
};

struct ScriptStep {
  std::string printed = {};
  std::optional<ScriptJob> job = {};
  std::vector<DescribedColumn> described = {};  // of DESCRIBE
};

struct PlannedScript {
  std::shared_ptr<const ScriptText> text;  // for the places below
  std::vector<ScriptStep> steps = {};
  std::vector<Notice> notices = {};
  std::vector<syntax::Name> secrets = {};  // the keys of options that hold a password

  std::vector<const ScriptJob*> jobs() const;
};

/// Up to ten errors, each with its place and its marked line.
class ScriptErrors final : public PermanentFailure {
 public:
  /// With bytes of the script in the place of a Place, which does not outlive planning. An end of 0 is nowhere.
  struct Entry {
    std::string message;
    std::uint32_t begin = 0;
    std::uint32_t end = 0;
  };

  explicit ScriptErrors(const std::vector<SqlError>& errors);
  /// The first, as `q.sql:3:1: what is wrong`.
  const std::string& in_one_line() const { return first_; }
  const std::vector<Entry>& entries() const { return entries_; }

 private:
  std::string first_;
  std::vector<Entry> entries_;
};

/// The NAME of each `${NAME}`, once, in order. Throws Failure for a script that is too long.
std::vector<std::string> placeholders_of(const Script& script);

/// Throws ScriptErrors, and what `placeholders` throws. Models declare their live options in `options`. Any thread.
PlannedScript plan_script(const Script& script, const Placeholders& placeholders, const rows::TableConnectors& connectors,
                          const Options* options = nullptr);

}  // namespace weir::sql
