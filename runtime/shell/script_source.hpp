// What planning must not look at is looked at here: the script's file, this machine's time zone and connectors, and the job's options.
// `weir sql`, `weir submit` and workers share it. Functions throw Failure.
#pragma once

#include <filesystem>
#include <string>

#include <weir/graph/options.hpp>
#include <weir/sql/script.hpp>

namespace weir::shell {

/// "-" is standard input.
sql::Script read_script(const std::filesystem::path& file);

/// By TZ or /etc/localtime, as a JVM finds it; UTC if neither names one.
std::string machine_time_zone();

rows::TableConnectors table_connectors();

/// Asks `options` for each `${NAME}` of the script.
void declare_placeholders(const sql::Script& script, const Options& options);
/// Also throws ScriptErrors.
sql::PlannedScript plan_with_options(const sql::Script& script, const Options& options, const rows::TableConnectors& connectors);

/// 'pipeline.name', or else `fallback`; all jobs of a script but the last have their numbers behind it.
std::string job_name(const sql::PlannedScript& planned, std::size_t number, const std::string& fallback);

/// Of a path or a `file:` URL. For another URL the message says that `option` takes a directory instead.
std::string local_path(const std::string& url, const std::string& option);

/// As a cluster takes it.
std::optional<std::uint32_t> checkpoint_interval_ms(const sql::ScriptSettings& settings);

/// Bundles and options are stored on every node, and options are listed.
inline constexpr const char* kNoStoredSecrets =
    "a cluster stores scripts and their options, so they must not contain a password; tell each node where to read it, with an option such "
    "as 'password.from-environment' = 'VARIABLE' or 'password.from-file' = '/path'";

/// On standard error.
void print_notices(const sql::PlannedScript& planned);
void print_endless_state(const sql::ScriptJob& job, const std::string& name);

}  // namespace weir::shell
