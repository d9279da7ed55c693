// The settings of Flink that configure functions in Java and Python.
#pragma once

#include <map>

#include <weir/sql/catalog.hpp>
#include <weir/sql/script_settings.hpp>
#include <weir/sql/user_code.hpp>

namespace weir::sql {

bool is_code_setting(std::string_view key);

/// `jars` are those of ADD JAR.
CodeEnvironment environment_of(const CatalogEntry& function, const ScriptSettings& settings, const std::vector<std::string>& jars);

/// Reads 'pipeline.global-job-parameters', which is `a:1,b:2` or `{a: 1, b: 2}`, and 'pipeline.global-job-parameters.NAME'. Throws Failure.
/// Adds the limits of asynchronous functions as 'weir.async-scalar' and 'weir.async-table'. Each has four numbers, separated by spaces:
/// concurrent calls, timeout in ms (0 for none), retries, and delay before a retry in ms.
std::map<std::string, std::string> job_parameters_of(const ScriptSettings& settings);

}  // namespace weir::sql
