#include <weir/wire/legacy_errors.hpp>

#include <cerrno>
#include <cstring>
#include <span>

#include <weir/base/error_codes.hpp>
#include <weir/wire/cluster_messages.hpp>
#include <weir/wire/worker_messages.hpp>

namespace weir::wire {
namespace {

struct LegacyPhrase {
  std::string_view words;
  std::string_view meaning;
};

constexpr LegacyPhrase kLegacyFailureCodes[] = {
    {"std::bad_alloc", error_codes::kOutOfMemory.name},       {"Cannot allocate memory", error_codes::kOutOfMemory.name},
    {"--worker-memory)", error_codes::kOutOfMemory.name},     {"(memory was nearly used up)", error_codes::kOutOfMemory.name},
    {" is full: it may hold", error_codes::kStoreFull.name},  {"the disk is full", error_codes::kDiskFull.name},
    {"No space left on device", error_codes::kDiskFull.name}, {"Disk quota exceeded", error_codes::kDiskFull.name},
    {"File too large", error_codes::kDiskFull.name},          {" has not returned for ", error_codes::kHang.name},
};

constexpr LegacyPhrase kLegacyRefusalStates[] = {
    {" is used by ", "2BP01"},
    {" in the meantime", "40001"},
    {" was changed concurrently", "40001"},
    {" is still in progress", "55006"},
    {" would depend on itself", "42P17"},
    {"there is already a secret", "42710"},
    {"there is already a function", "42723"},
    {"there is already a ", "42P07"},
};

/// Returns the meaning of the first phrase that occurs outside the quoted names and values, which the user chooses.
std::string legacy_meaning(std::string message, std::span<const LegacyPhrase> phrases) {
  for (std::size_t at = message.find(" '"); at != std::string::npos; at = message.find(" '", at + 1)) {
    const std::size_t end = message.find('\'', at + 2);
    if (end != std::string::npos) message.erase(at + 1, end - at);
  }
  for (const LegacyPhrase& phrase : phrases) {
    if (message.find(phrase.words) != std::string::npos) return std::string(phrase.meaning);
  }
  return "";
}

std::string legacy_field(std::string_view message, std::string_view before, std::string_view after) {
  const std::size_t begin = message.find(before);
  if (begin == std::string_view::npos) return "";
  message.remove_prefix(begin + before.size());
  const std::size_t end = message.find(after);
  return end == std::string_view::npos ? "" : std::string(message.substr(0, end));
}

std::optional<std::int32_t> legacy_error_number(std::string_view message) {
  for (int number = 1; number <= EHWPOISON; ++number) {
    if (message.ends_with(std::string(": ") + std::strerror(number))) return number;
  }
  return std::nullopt;
}

}  // namespace

ErrorDetails legacy_failure_details(std::string_view message) {
  ErrorDetails details{.code = legacy_meaning(std::string(message), kLegacyFailureCodes)};
  details.operator_name = legacy_field(message, "operator '", error_codes::kHang == details.code ? "' was blocked" : "' failed");
  const std::string path = legacy_field(message, " /", ": ");
  details.error_number = legacy_error_number(message);
  if ((details.error_number || error_codes::kDiskFull == details.code) && !path.empty()) details.path = "/" + path;
  return details;
}

ErrorDetails legacy_refusal_details(std::string_view message) {
  return {.sqlstate = legacy_meaning(std::string(message), kLegacyRefusalStates)};
}

Error received_error(const std::string& message, const std::optional<ErrorDetails>& details) {
  return {message, details ? *details : legacy_failure_details(message)};
}

TaskFailure received_failure(const TaskFailed& failed) {
  using Remedy = TaskFailure::Remedy;
  ErrorDetails details = *received_error(failed.message, failed.details).details;
  details.operator_name = failed.operator_name;
  return {failed.operator_name, failed.position, failed.message, failed.permanent ? Remedy::None : Remedy::Restart, details};
}

TaskFailure received_failure(const WorkerFailed& failed) {
  return {"", "", failed.message, TaskFailure::Remedy::Restart, received_error(failed.message, failed.details).details};
}

TaskFailure received_failure(const WorkerGone& gone) {
  return {"", "", "a worker ended: " + gone.how, TaskFailure::Remedy::Restart, received_error(gone.how, gone.details).details};
}

}  // namespace weir::wire
