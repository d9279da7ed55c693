#include <weir/node/error_report.hpp>

#include <array>
#include <atomic>
#include <cstdio>
#include <utility>

#include <fcntl.h>

#include <nlohmann/json.hpp>

#include <weir/base/error_details.hpp>

namespace weir {
namespace {

constexpr std::array<std::pair<const char*, std::string ErrorDetails::*>, 6> kReportedDetails{{
    {"code", &ErrorDetails::code},
    {"sqlstate", &ErrorDetails::sqlstate},
    {"operator_name", &ErrorDetails::operator_name},
    {"path", &ErrorDetails::path},
    {"subject", &ErrorDetails::subject},
    {"hint", &ErrorDetails::hint},
}};

std::atomic<std::FILE*> error_report_stream{nullptr};  // one per process, like standard error

}  // namespace

std::string error_report_of(const Error& error) {
  nlohmann::json object;
  object["message"] = error.message;
  for (const auto& [name, field] : kReportedDetails) object[name] = (*error.details).*field;
  return object.dump(2, ' ', false, nlohmann::json::error_handler_t::replace);
}

std::optional<Error> read_error_report(const std::string& text) {
  const auto object = nlohmann::json::parse(text, nullptr, false);
  const auto has = [&](const char* name) { return object.contains(name) && object[name].is_string(); };
  if (!has("message")) return std::nullopt;
  ErrorDetails details;
  for (const auto& [name, field] : kReportedDetails) {
    if (has(name)) details.*field = object[name].get<std::string>();
  }
  return Error{object["message"].get<std::string>(), details};
}

void open_error_report(int descriptor) {
  ::fcntl(descriptor, F_SETFD, FD_CLOEXEC);  // the reader waits until every copy is closed
  error_report_stream = ::fdopen(descriptor, "w");
}

bool send_error_report(const Error& error) {
  std::FILE* const stream = error_report_stream.exchange(nullptr);
  if (stream == nullptr) return false;
  const bool is_written = std::fputs(error_report_of(error).c_str(), stream) >= 0;
  return std::fclose(stream) == 0 && is_written;
}

}  // namespace weir
