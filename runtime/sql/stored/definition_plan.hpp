// Checks a CREATE or ALTER of a stored table, view, materialized view or function, and works out the object's new definition. It changes
// no object. Besides the syntax of scripts, it accepts:
//
//   CREATE [OR REPLACE] MATERIALIZED VIEW [IF NOT EXISTS] name [(columns)] [COMMENT text] [WITH (settings)] AS query
//   ALTER MATERIALIZED VIEW [IF EXISTS] name ([WITH (settings)] AS query | SET (settings) | REFRESH)
//   ALTER FUNCTION name ...                                         as CREATE FUNCTION
#pragma once

#include <map>
#include <string>
#include <vector>

#include <weir/record/record.hpp>
#include <weir/sql/script.hpp>

namespace weir::sql {

struct DefinitionPlan {
  std::string links = {};     // of the object, as links_text() writes them; empty if there is nothing to do
  std::string replaces = {};  // the name of the existing object; empty for a new one
  std::vector<std::string> notices = {};

  // The remaining fields are for a materialized view.
  std::map<std::string, std::string> settings = {};  // those that the statement itself gives
  std::string script = {};                           // the SET statements of its job; without a dialect, the job's whole script
  std::vector<std::string> query_notices = {};       // planning its job gives these too
  std::string broken_dependent = {};                 // the error, if a view among `stored_objects` without a job would be invalid
  bool reads_topic = false;
};
WEIR_LAZY_RECORD(DefinitionPlan, links, replaces, notices, settings, script, query_notices, broken_dependent, reads_topic);

/// Returns the name without its optional qualifier `[weir.]public`. Throws SqlError.
syntax::Name stored_name(const syntax::Path& path);

/// Copies a file or directory of a function into the cluster, and returns its new path (graph/stored_code.hpp). Throws Failure.
using StoreCode = std::function<std::string(const std::string& path)>;

struct DefinitionOptions {
  StoreCode store_code;
  /// That of the session (view_definition.hpp). It is empty if a node of an earlier release may have to run a materialized view.
  std::string dialect = {};
  bool replaces = false;  // CREATE may replace the object, because the transaction has dropped it
};

/// The script is one statement, and must have `stored_objects`. Throws ScriptErrors.
DefinitionPlan plan_definition(const Script& script, const rows::TableConnectors& connectors, const DefinitionOptions& options);

}  // namespace weir::sql
