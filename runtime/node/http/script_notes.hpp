// What the OpenAPI description says about the records of script_types.hpp beyond their fields and types.
#pragma once

#include <weir/node/api_notes.hpp>

namespace weir {

constexpr ApiNote kScriptNotes[] = {
    {"ServerInfo", "the optional fields are present only for an authorized request"},
    {"ServerInfo.authorized", "true if the request has a valid token, or none is required"},
    {"ServerInfo.kind", "a standalone program runs one job, whose id is 1", R"({"enum": ["cluster", "program"]})"},
    {"ServerInfo.node", "the name of the node that responds"},
    {"ServerInfo.user", "the name of the request's token; 'admin' for the node's own token"},
    {"ServerInfo.role", "the role of the request's token", R"({"enum": ["reader", "developer", "admin"]})"},
    {"ServerInfo.page", "a hash of the dashboard's files"},
    {"ServerInfo.features",
     "the supported features: nodes (with logs), submit (bundles, new jobs, upgrades), stop (with cancel, savepoint, forget), tap, "
     "steer (pause, resume, limit, set), rescale (with attach, tune), query (over views) and sql (checks and previews of scripts)"},
    {"ScriptRequest.name", "the name of the script's job, unless it sets 'pipeline.name'; the default is 'script'"},
    {"ScriptRequest.options", "the values of the script's ${NAME}"},
    {"ScriptRequest.parallelism", "the plan's parallelism; by default the script's setting, or 1", R"({"minimum": 1, "maximum": 1024})"},
    {"ScriptRequest.time_zone", "the time zone until the script sets one; the default is the server's"},
    {"ScriptRequest.rows", "the row limit per output of a preview; the default is 1000", R"({"minimum": 1, "maximum": 10000})"},
    {"ScriptRequest.ddl", "what sql/bundles does with statements that change an Iceberg catalog; the default is refuse",
     R"({"enum": ["refuse", "plan", "run"]})"},
    {"ScriptRequest.continues", "true for an upgrade or a start from a savepoint, which skips DROP and RENAME in an Iceberg catalog"},
    {"ScriptMessage", "lines and columns count from 1, columns and lengths in Unicode code points"},
    {"ScriptStateInfo.step", "the step of the plan, as EXPLAIN shows it"},
    {"ScriptStateInfo.until", "when the state is released; absent if it is kept forever"},
    {"ScriptJobInfo.endless_state", "names the states that grow without bound"},
    {"ScriptJobInfo.parallelism", "the value that the script sets; pass it on when you submit the job"},
    {"ScriptJobInfo.checkpoint_interval_ms", "the value that the script sets; pass it on when you submit the job"},
    {"ScriptJobInfo.savepoint", "the value that the script sets; pass it on as from_savepoint"},
    {"ScriptJobInfo.bundle", "present only in the response of sql/bundles", kSha256Pattern},
    {"ScriptInfo.placeholders", "the NAME of each ${NAME}"},
    {"ScriptInfo.printed", "the output of SHOW, DESCRIBE and EXPLAIN"},
    {"ScriptInfo.jobs", "the jobs, each of which must run after the previous one has finished; empty if there are errors"},
    {"ScriptInfo.ddl", "the statements that change an Iceberg catalog; if the request ran them, those that were attempted"},
    {"PreviewRequest.from", "the value of next in the previous response"},
    {"PreviewOutput", "a SELECT, an INSERT or a materialized view"},
    {"PreviewRow.kind", "", R"({"enum": ["+I", "-U", "+U", "-D"]})"},
    {"PreviewRow.values", "each value is the result of CAST(value AS STRING), or null; it is truncated with an ellipsis after 4 KiB",
     R"({"items": {"type": "string", "nullable": true}})"},
    {"PreviewInfo.id", "absent if the script has errors"},
    {"PreviewInfo.status", "running until all rows are fetched", R"({"enum": ["running", "finished", "limit", "failed"]})"},
    {"PreviewInfo.message", "which limit was reached, or why it failed"},
    {"PreviewInfo.outputs", "all outputs so far"},
    {"BundleOption.kind", "", R"({"enum": ["text", "number", "real", "duration", "bytes", "flag"]})"},
    {"BundleOption.default_value", "absent if the option is required"},
    {"BundleDescription.script", "the text of a SQL job"},
    {"BundleDescription.masked", "true if asterisks replace text that looks like a password, for example in a comment"},
};

}  // namespace weir
