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
std::map<std::string, std::string> job_parameters_of(const ScriptSettings& settings);

}  // namespace weir::sql
