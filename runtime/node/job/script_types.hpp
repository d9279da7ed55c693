// The bodies of the routes below /api/v1/sql, of a bundle's description, and of /api/v1/server. They are read and written as those of
// api_types.hpp are.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <weir/node/query_types.hpp>
#include <weir/record/error_records.hpp>

namespace weir::api {

/// GET server. The optional fields are only for a request that is authorized.
struct ServerInfo {
  bool token_required = false;
  bool authorized = false;
  std::optional<std::string> kind = {};  // cluster, program
  std::optional<std::string> version = {};
  std::optional<std::string> node = {};                   // the name of the one that answers
  std::optional<std::string> page = {};                   // the hash of the dashboard's files
  std::optional<std::vector<std::string>> features = {};  // nodes, submit, stop, tap, steer, rescale, query, sql
  std::optional<std::string> user = {};                   // the name of the request's token
  std::optional<std::string> role = {};
};
WEIR_LAZY_RECORD(ServerInfo, token_required, authorized, kind, version, node, page, features, user, role);

/// POST sql/check, sql/bundles and sql/previews.
struct ScriptRequest {
  std::string script;
  std::optional<std::string> name = {};             // of its job, unless 'pipeline.name' is set
  std::map<std::string, std::string> options = {};  // the values of its ${NAME}
  std::optional<std::uint32_t> parallelism = {};    // of the plan that is shown
  std::optional<std::string> time_zone = {};        // absent: the server's
  std::optional<std::uint32_t> rows = {};           // of each output of a preview
  std::optional<std::string> ddl = {};              // refuse, plan, run: what sql/bundles does with changes of external catalogs
  std::optional<bool> continues = {};               // true: it is planned for an upgrade or a start from a savepoint
};
WEIR_LAZY_RECORD(ScriptRequest, script, name, options, parallelism, time_zone, rows, ddl, continues);

/// Lines and columns count from 1, columns and lengths in Unicode code points.
struct ScriptMessage {
  std::string message;
  std::optional<std::uint32_t> line = {};
  std::optional<std::uint32_t> column = {};
  std::optional<std::uint32_t> length = {};
  std::optional<ErrorDetails> details = {};
};
WEIR_LAZY_RECORD(ScriptMessage, message, line, column, length, details);

/// One of EXPLAIN's notes on state.
struct ScriptStateInfo {
  std::string step;  // of the plan, as EXPLAIN shows it
  std::string grows_by;
  std::optional<std::string> until = {};  // absent: for ever
  std::optional<std::uint32_t> vertex = {};
  std::optional<std::uint32_t> line = {};
};
WEIR_LAZY_RECORD(ScriptStateInfo, step, grows_by, until, vertex, line);

struct ScriptJobInfo {
  std::string name;
  PlanInfo plan = {};
  std::string explain = {};
  std::vector<ScriptStateInfo> states = {};
  std::optional<std::string> endless_state = {};
  std::optional<std::uint32_t> parallelism = {};  // this and the next two: what the script's SETs ask for
  std::optional<std::uint32_t> checkpoint_interval_ms = {};
  std::optional<std::string> savepoint = {};
  std::optional<std::string> bundle = {};  // SHA-256; only of sql/bundles
  std::optional<bool> bounded = {};        // true: it ends with its input
};
WEIR_LAZY_RECORD(ScriptJobInfo, name, plan, explain, states, endless_state, parallelism, checkpoint_interval_ms, savepoint, bundle,
                 bounded);

struct ScriptInfo {
  std::vector<ScriptMessage> errors = {};
  std::vector<ScriptMessage> notices = {};
  std::vector<std::string> placeholders = {};
  std::string printed = {};                          // by SHOW, DESCRIBE and EXPLAIN
  std::vector<ScriptJobInfo> jobs = {};              // in the order in which they run; none if there are errors
  std::optional<std::vector<std::string>> ddl = {};  // the changes of external catalogs; with "run", those that were attempted
};
WEIR_LAZY_RECORD(ScriptInfo, errors, notices, placeholders, printed, jobs, ddl);

/// POST sql/previews/{preview}.
struct PreviewRequest {
  std::uint64_t from = 0;  // `next` of the answer before
};
WEIR_LAZY_RECORD(PreviewRequest, from);

/// A SELECT, an INSERT or a materialized view.
struct PreviewOutput {
  std::uint32_t id = 0;
  std::string name = {};
  std::vector<QueryColumn> columns = {};
};
WEIR_LAZY_RECORD(PreviewOutput, id, name, columns);

struct PreviewRow {
  std::uint32_t output = 0;
  std::string kind = {};  // +I, -U, +U, -D
  std::vector<std::optional<std::string>> values = {};
};
WEIR_LAZY_RECORD(PreviewRow, output, kind, values);

struct PreviewInfo {
  std::optional<std::string> id = {};       // absent: it was refused
  std::string status = "running";           // running, finished, limit, failed
  std::optional<std::string> message = {};  // which limit, or why it failed
  std::vector<ScriptMessage> errors = {};
  std::vector<ScriptMessage> notices = {};
  std::vector<PreviewOutput> outputs = {};  // all so far, by id
  std::vector<PreviewRow> rows = {};
  std::uint64_t next = 0;
};
WEIR_LAZY_RECORD(PreviewInfo, id, status, message, errors, notices, outputs, rows, next);

struct BundleOption {
  std::string name;
  std::string kind;  // text, number, real, duration, bytes, flag
  std::string help;
  std::optional<std::string> default_value = {};  // absent: it is required
  std::vector<std::string> choices = {};
};
WEIR_LAZY_RECORD(BundleOption, name, kind, help, default_value, choices);

/// GET bundles/{sha256}/description.
struct BundleDescription {
  std::string job;
  std::string summary;
  std::vector<BundleOption> options = {};
  std::optional<std::string> script = {};
  std::optional<bool> masked = {};  // true: the script has stars for what looks like a password
};
WEIR_LAZY_RECORD(BundleDescription, job, summary, options, script, masked);

}  // namespace weir::api
