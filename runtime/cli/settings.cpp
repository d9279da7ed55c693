#include <weir/cli/settings.hpp>

#include <filesystem>
#include <system_error>

#include <weir/base/result.hpp>
#include <weir/state/storage_location.hpp>

namespace weir::cli {

std::map<std::string, std::string> parse_settings(const std::vector<std::string>& settings) {
  std::map<std::string, std::string> parsed;
  for (const std::string& setting : settings) {
    const std::size_t equals = setting.find('=');
    const std::string name = setting.substr(0, equals);
    if (name.empty() || name.starts_with('-')) throw Failure("--set expects NAME=VALUE, not '" + setting + "'");
    if (equals == std::string::npos) {
      throw Failure(("--set expects NAME=VALUE, not '" + setting + "'; set a flag with ").append(name).append("=true"));
    }
    if (!parsed.emplace(name, setting.substr(equals + 1)).second) throw Failure("--set " + name + " was given twice");
  }
  return parsed;
}

std::string savepoint_path(const std::string& text) {
  if (!is_remote_url(text)) return absolute_path(text);
  const Result<void> valid = check_storage_url(text);
  return valid ? "" : valid.error().message;
}

std::string absolute_path(const std::string& text) {
  if (std::filesystem::path(text).is_absolute()) return "";
  std::error_code unknown;
  const auto meant = std::filesystem::current_path(unknown) / (text.empty() ? "savepoint" : text);
  return "expects an absolute path, such as " + meant.lexically_normal().string() + ", not '" + text + "'";
}

}  // namespace weir::cli
