// Plans the script of an HTTP request, and reports the result as API records: errors and notices with their locations, and the plan of each
// job.
#pragma once

#include <cstdint>
#include <vector>

#include <weir/graph/job_graph.hpp>
#include <weir/node/script_types.hpp>
#include <weir/tables/table_connector.hpp>

namespace weir::shell {

/// The values are the message kinds of script_process.hpp.
enum class ScriptUse : char { Check = 'C', Pack = 'B', Preview = 'P', Mask = 'M', Define = 'D', DropSlots = 'X', Suspend = 'S' };

/// Options by which the catalog tells the planner the session's dialect, and the stored views that the job is to maintain itself, as
/// links_text() writes them. They do not become options of the job.
inline constexpr const char* kDialectOption = "weir.catalog.dialect";
inline constexpr const char* kOwnViewsOption = "weir.catalog.views";
inline constexpr const char* kReplacesOption = "weir.catalog.replaces";  // not empty for DefinitionOptions::replaces

/// Planning time is quadratic in the parallelism, since every task is connected to every receiver.
inline constexpr std::uint32_t kMostShownParallelism = 1024;

struct ScriptReport {
  api::ScriptInfo info;               // for Mask only `printed` is set: the script with its passwords masked
  std::vector<JobGraph> graphs = {};  // one for each of its jobs
  std::string catalogs = {};          // as in PlannedScript
  std::string files = {};             // for Pack; as in ScriptBundle
  std::string stored = {};            // for Pack: a line with the bundles' field `stored`, and one with each job's `links`
};

/// The request must have a name and a time zone. Any exception during planning becomes an error in the report.
ScriptReport report_script(const api::ScriptRequest& request, ScriptUse use, const rows::TableConnectors& connectors);

/// The script's name in messages.
inline std::string script_file(const api::ScriptRequest& request) { return request.name.value() + ".sql"; }

}  // namespace weir::shell
