#include <weir/sql/code_settings.hpp>

#include <algorithm>
#include <array>
#include <limits>

#include <weir/tables/table_options.hpp>

namespace weir::sql {
namespace {

constexpr std::string_view kJobParametersKey = "pipeline.global-job-parameters";
constexpr std::array<std::string_view, 6> kCodeSettings = {"pipeline.jars",   "pipeline.classpaths", "python.files",
                                                           "python.archives", "python.executable",   "python.pythonpath"};

/// Removes surrounding spaces, and then one pair of quotes or brackets. `pairs` has each opening character followed by its closing one.
std::string_view unwrapped_setting(std::string_view text, std::string_view pairs = "''\"\"") {
  text.remove_prefix(std::min(text.find_first_not_of(" \t\n"), text.size()));
  text = text.substr(0, text.find_last_not_of(" \t\n") + 1);
  for (std::size_t i = 0; text.size() > 1 && i < pairs.size(); i += 2) {
    if (text.front() == pairs[i] && text.find(pairs[i + 1], 1) == text.size() - 1) return text.substr(1, text.size() - 2);
  }
  return text;
}

std::string code_setting(const ScriptSettings& settings, std::string_view key) {
  const auto found = settings.given.find(std::string(key));
  return found == settings.given.end() ? "" : found->second;
}

/// Splits at the separators outside of quotes.
std::vector<std::string> items_of_setting(std::string_view list, std::string_view separators) {
  std::vector<std::string> items(1);
  char quote = 0;
  for (const char c : unwrapped_setting(list, "[]{}")) {
    if (c == quote) quote = 0;
    else if (quote == 0 && (c == '\'' || c == '"')) quote = c;
    if (quote == 0 && separators.find(c) != std::string_view::npos) items.emplace_back();
    else items.back() += c;
  }
  for (std::string& item : items) item = std::string(unwrapped_setting(item));
  std::erase(items, "");
  return items;
}

/// The defaults are Flink's. In Flink, 'max-attempts' does not count the first attempt either.
std::string async_limits_of(const ScriptSettings& settings, const std::string& kind) {
  constexpr std::int64_t kMostCalls = std::numeric_limits<std::int32_t>::max();
  const rows::TableOptions given =
      rows::TableOptions(rows::TableOptions::Values(settings.given.begin(), settings.given.end())).under("table.exec." + kind + ".");
  const char* const concurrency = given.has("max-concurrent-operations") ? "max-concurrent-operations" : "buffer-capacity";
  const bool is_retried = given.choice("retry-strategy", {"FIXED_DELAY", "NO_RETRY"}).value_or(0) == 0;
  const std::int64_t retries = given.integer(given.has("max-retries") ? "max-retries" : "max-attempts", 0, kMostCalls).value_or(3);
  return std::to_string(given.integer(concurrency, 1, kMostCalls).value_or(10)) + " " +
         std::to_string(given.duration("timeout").value_or(std::chrono::minutes(3)).count()) + " " +
         std::to_string(is_retried ? retries : 0) + " " + std::to_string(given.duration("retry-delay").value_or(Duration(100)).count());
}

}  // namespace

bool is_code_setting(std::string_view key) {
  return key.starts_with(kJobParametersKey) || key.starts_with("table.exec.async-scalar.") || key.starts_with("table.exec.async-table.") ||
         std::ranges::count(kCodeSettings, key) > 0;
}

CodeEnvironment environment_of(const CatalogEntry& function, const ScriptSettings& settings, const std::vector<std::string>& jars) {
  CodeEnvironment environment{function.language == "PYTHON" ? "Python" : "Java", function.files};
  const auto add = [&](std::vector<std::string>& files, std::string_view key) {
    std::ranges::copy(items_of_setting(code_setting(settings, key), ",;"), std::back_inserter(files));
  };
  if (environment.language == "Java") {
    environment.optional_files = jars;
    add(environment.optional_files, "pipeline.jars");
    add(environment.optional_files, "pipeline.classpaths");
    return environment;
  }
  add(environment.files, "python.files");
  add(environment.archives, "python.archives");
  environment.interpreter = code_setting(settings, "python.executable");
  environment.installed_path = code_setting(settings, "python.pythonpath");
  return environment;
}

std::map<std::string, std::string> job_parameters_of(const ScriptSettings& settings) {
  std::map<std::string, std::string> parameters;
  for (const std::string_view item : items_of_setting(code_setting(settings, kJobParametersKey), ",")) {
    const std::size_t colon = item.find(':');
    if (colon == std::string_view::npos)
      throw PermanentFailure("'pipeline.global-job-parameters' must have the form 'key:value,key:value'");
    parameters[std::string(unwrapped_setting(item.substr(0, colon)))] = unwrapped_setting(item.substr(colon + 1));
  }
  const std::string prefix = std::string(kJobParametersKey) + ".";
  for (const auto& [key, value] : settings.given) {
    if (key.starts_with(prefix)) parameters[key.substr(prefix.size())] = value;
  }
  for (const std::string kind : {"async-scalar", "async-table"}) parameters["weir." + kind] = async_limits_of(settings, kind);
  return parameters;
}

}  // namespace weir::sql
