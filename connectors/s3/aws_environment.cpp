#include <weir/s3/aws_environment.hpp>

#include <algorithm>
#include <fstream>
#include <sstream>

#include <unistd.h>

#include <weir/encoding/ascii.hpp>

namespace weir {
namespace {

constexpr std::string_view kProfileBlanks = " \t\r";

std::string_view trimmed_setting(std::string_view text) { return ascii::trimmed(text, kProfileBlanks); }

std::string_view before_comment(std::string_view line) {
  for (std::size_t at = 0; (at = line.find_first_of("#;", at)) != std::string_view::npos; ++at) {
    if (at == 0 || line[at - 1] == ' ' || line[at - 1] == '\t') return line.substr(0, at);
  }
  return line;
}

/// Empty when the section is not a profile.
std::string_view profile_of_section(std::string_view line, AwsFile file) {
  const std::size_t end = line.find(']');
  if (end == std::string_view::npos) return {};
  const std::string_view name = trimmed_setting(line.substr(1, end - 1));
  if (file == AwsFile::Credentials || name == "default") return name;
  constexpr std::string_view kWord = "profile";
  return name.starts_with("profile ") || name.starts_with("profile\t") ? trimmed_setting(name.substr(kWord.size())) : std::string_view();
}

}  // namespace

std::map<std::string, AwsProfile> parse_aws_profiles(std::string_view text, AwsFile file) {
  std::map<std::string, AwsProfile> profiles;
  AwsProfile* profile = nullptr;
  std::size_t last_indent = std::string_view::npos;  // of the section's last setting
  while (!text.empty()) {
    const std::string_view whole = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(whole.size() + 1, text.size()));
    const std::string_view line = trimmed_setting(before_comment(whole));
    const std::size_t indent = whole.find_first_not_of(kProfileBlanks);
    const std::size_t equals = line.find('=');
    if (line.starts_with('[')) {
      const std::string_view name = profile_of_section(line, file);
      profile = name.empty() ? nullptr : &profiles[std::string(name)];
      last_indent = std::string_view::npos;
    } else if (profile != nullptr && equals != std::string_view::npos && indent <= last_indent) {
      last_indent = indent;
      const std::string key = ascii::lowercase(trimmed_setting(line.substr(0, equals)));
      const std::string_view value = trimmed_setting(line.substr(equals + 1));
      if (!key.empty() && !value.empty()) (*profile)[key] = value;
    }
  }
  return profiles;
}

AwsEnvironment AwsEnvironment::of_process() {
  std::map<std::string, std::string> variables;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view text = *entry;
    const std::size_t equals = text.find('=');
    if (equals != std::string_view::npos && (text.starts_with("AWS_") || text.starts_with("HOME=")))
      variables.emplace(text.substr(0, equals), text.substr(equals + 1));
  }
  return AwsEnvironment(std::move(variables));
}

std::string AwsEnvironment::variable(const std::string& name) const {
  const auto found = variables_.find(name);
  return found == variables_.end() ? "" : found->second;
}

std::optional<AwsProfile> AwsEnvironment::profile(const std::string& name) const {
  std::optional<AwsProfile> merged;
  const auto add = [&](AwsFile file, const std::string& setting, const char* default_path) {
    std::string path = variable(setting).empty() ? default_path : variable(setting);
    if (path.starts_with("~/") && variable("HOME").empty()) return;
    if (path.starts_with("~/")) path.replace(0, 1, variable("HOME"));
    std::ostringstream text;
    text << std::ifstream(path, std::ios::binary).rdbuf();
    auto profiles = parse_aws_profiles(text.str(), file);
    const auto found = profiles.find(name);
    if (found == profiles.end()) return;
    if (merged) merged->merge(found->second);
    else merged = std::move(found->second);
  };
  add(AwsFile::Credentials, "AWS_SHARED_CREDENTIALS_FILE", "~/.aws/credentials");
  add(AwsFile::Config, "AWS_CONFIG_FILE", "~/.aws/config");
  return merged;
}

std::string aws_host(const std::string& service, const std::string& region) {
  return service + "." + region + (region.starts_with("cn-") ? ".amazonaws.com.cn" : ".amazonaws.com");
}

}  // namespace weir
