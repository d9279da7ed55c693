#include <weir/node/job_owner.hpp>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <sstream>

#include <unistd.h>

#include <weir/base/sql_states.hpp>
#include <weir/base/text.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/node/node_options.hpp>
#include <weir/node/script_bundle.hpp>

namespace weir {
namespace {

constexpr std::size_t kLongestTokenName = 63;  // bytes, as in PostgreSQL
constexpr std::string_view kOwnerField = "\n-- owner: ";
constexpr std::string_view kNamePlaceholder = "{name}";
constexpr const char* kWritableVariable = "WEIR_NODE_SQL_DIRECTORIES";
constexpr const char* kReadOnlyVariable = "WEIR_NODE_SQL_READ_ONLY_DIRECTORIES";

std::vector<std::filesystem::path> directories_in(const char* variable, const std::string& owner) {
  const char* const value = std::getenv(variable);
  std::istringstream list(value != nullptr ? value : "");
  std::vector<std::filesystem::path> directories;
  for (std::string one; std::getline(list, one, ',');) {
    for (std::size_t at = 0; (at = one.find(kNamePlaceholder)) != std::string::npos;) one.replace(at, kNamePlaceholder.size(), owner);
    directories.emplace_back(one);
  }
  return directories;
}

}  // namespace

Result<void> check_token_name(std::string_view name) {
  const bool is_plain = name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_.") == std::string_view::npos;
  if (name == Principal::administrator().name) return Error{"the name 'admin' is reserved for the token in the node's --token-file"};
  if (is_plain && !name.empty() && name.size() <= kLongestTokenName && name.front() >= 'a') return {};
  return Error{"the name of a token must begin with a letter, and have at most 63 lower-case letters, digits, '-', '_' and '.'"};
}

std::string owner_in(const std::map<std::string, std::string>& options) {
  const auto found = options.find(kOwnerOption);
  return found != options.end() ? found->second : "";
}

Result<std::map<std::string, std::string>> with_owner(std::map<std::string, std::string> options, const Principal& principal) {
  if (principal.is_admin()) {
    const auto valid = options.contains(kOwnerOption) ? check_token_name(owner_in(options)) : Result<void>();
    if (!valid) return Error{std::string(kOwnerOption) + ": " + valid.error().message};
    return options;
  }
  if (options.try_emplace(kOwnerOption, principal.name).first->second != principal.name)
    return principal.require(AccessRole::Admin, "naming another owner").error();
  // Options reach the process that checks a job as NAME=VALUE on its command line.
  const auto is_plain = [](char c) { return ascii::is_letter_or_digit(c) || c == '_' || c == '-' || c == '.'; };
  for (const auto& [name, value] : options) {
    if (name.starts_with('-') || !std::ranges::all_of(name, is_plain))
      return Error{"the names of options may contain only letters, digits, '_', '.' and '-', and must not begin with '-'"};
  }
  return options;
}

Result<void> check_owner(const Principal& principal, const std::string& owner, const std::string& object) {
  if (principal.owns(owner)) return {};
  return Error{"permission denied: " + object + " belongs to " + (owner.empty() ? "the administrators" : "'" + owner + "'") + ", not to '" +
                   principal.name + "'",
               sqlstate::kInsufficientPrivilege};
}

std::string owner_of_bundle(std::string_view bytes) {
  if (!is_script_bundle(bytes)) return {};
  bytes.remove_prefix(std::min(bytes.find('\n'), bytes.size()));
  if (!bytes.starts_with(kOwnerField)) return {};
  bytes.remove_prefix(kOwnerField.size());
  return std::string(bytes.substr(0, bytes.find('\n')));
}

std::string owner_of_bundle_file(const std::filesystem::path& file) {
  std::array<char, 256> head{};
  std::ifstream(file, std::ios::binary).read(head.data(), head.size());
  return owner_of_bundle({head.data(), head.size()});
}

Result<std::string> owned_bundle(std::string bytes, const std::string& owner) {
  if (owner.empty()) return bytes;
  if (const auto script = script_bundle_of(bytes); !script || !script->python.empty())
    return Error{"permission denied: the jobs of developers must be SQL scripts; C++ and Python jobs require the role admin",
                 sqlstate::kInsufficientPrivilege};
  bytes.insert(bytes.find('\n'), std::string(kOwnerField) + owner);
  return bytes;
}

Result<void> check_sql_directories(const NodeOptions& options) {
  std::error_code ignored;
  constexpr std::string_view kMounted = "file://";
  const std::string mount = options.checkpoint.dir.starts_with(kMounted) ? options.checkpoint.dir.substr(kMounted.size()) : "";
  std::vector<std::filesystem::path> own{options.data,
                                         options.token_file,
                                         options.checkpoint.key_file,
                                         mount,
                                         options.tls.certificate,
                                         options.tls.key,
                                         options.tls.ca,
                                         "/tmp/weir-" + std::to_string(::geteuid()),
                                         std::filesystem::read_symlink("/proc/self/exe", ignored),
                                         "/proc"};
  for (const auto& [key, value] : options.checkpoint.storage_options) {
    if (key.ends_with(".from-file")) own.emplace_back(value);
  }
  for (const auto* list : {&options.sql_directories, &options.sql_read_only_directories}) {
    for (const std::string& directory : *list) {
      const std::size_t name = directory.find(kNamePlaceholder);
      const std::string fixed = name == std::string::npos ? directory : directory.substr(0, directory.rfind('/', name) + 1);
      for (const std::filesystem::path& file : own) {
        if (file.empty() || !(is_within_directory(file, fixed) || is_within_directory(fixed, file))) continue;
        return Error{"the SQL directory " + directory + " would give developers access to " + file.string() + "; choose another directory"};
      }
    }
  }
  return {};
}

void export_sql_directories(const NodeOptions& options) {
  ::setenv(kWritableVariable, joined(options.sql_directories, ",").c_str(), 1);
  ::setenv(kReadOnlyVariable, joined(options.sql_read_only_directories, ",").c_str(), 1);
}

Confinement confinement_of(const std::string& owner) {
  check_token_name(owner).or_throw();
  return {owner, directories_in(kWritableVariable, owner), directories_in(kReadOnlyVariable, owner)};
}

void run_as_owner(const std::string& owner, const std::function<void()>& work, const std::filesystem::path& scratch) {
  if (owner.empty()) return work();
  Confinement limits = confinement_of(owner);
  limits.scratch = scratch;
  run_confined(limits, work);
}

}  // namespace weir
