#include <weir/shell/catalog_failure.hpp>

#include <weir/base/exception_text.hpp>
#include <weir/node/http_message.hpp>
#include <weir/sql/location.hpp>

namespace weir::shell {
namespace {

/// Errors come from the planner's process and from the leader, as text. The first match counts.
constexpr std::pair<std::string_view, const char*> kCatalogStates[] = {
    {"permission denied", "42501"},
    {"the statement was cancelled", "57014"},
    {" is used by ", "2BP01"},
    {"in the meantime", "40001"},
    {"concurrently", "40001"},
    {"still in progress", "55006"},
    {" itself", "42P17"},
    {"there is already a secret", "42710"},
    {"there is already a function", "42723"},
    {"there is already a built-in", "42723"},
    {"there is already", "42P07"},
    {"there is no secret", "42704"},
    {"no function", "42883"},
    {"no column", "42703"},
    {"there is no", "42P01"},
    {", not a ", "42809"},
    {"does not support", "0A000"},
    {"expected", "42601"},
};

/// Removes the quoted names and values, which the user chooses.
std::string without_quotations(std::string message) {
  for (std::size_t at = message.find(" '"); at != std::string::npos; at = message.find(" '", at + 1)) {
    const std::size_t end = message.find('\'', at + 2);
    if (end != std::string::npos) message.erase(at + 1, end - at);
  }
  return message;
}

}  // namespace

std::string CatalogFailure::sqlstate() const {
  if (status_ == http::kUnavailable) return "57P03";
  if (status_ == http::kNoAnswer) return "40003";
  const std::string message = without_quotations(what());
  for (const auto& [words, state] : kCatalogStates) {
    if (message.find(words) != std::string::npos) return state;
  }
  return status_ == http::kConflict ? "55000" : "42000";
}

CatalogFailure current_catalog_failure() {
  std::string message;
  try {
    throw;
  } catch (const CatalogFailure& failure) {
    return failure;
  } catch (const sql::SqlError& error) {
    message = error.message();
  } catch (...) {
    message = current_exception_text();
  }
  return {message, without_quotations(message).find("permission denied") != std::string::npos ? http::kForbidden : http::kBadRequest};
}

std::string body_or_throw(const HttpAnswer& answer) {
  if (answer.status < http::kBadRequest) return answer.body;
  throw CatalogFailure(api::from_json<api::ErrorInfo>(answer.body).or_throw().error, answer.status);
}

}  // namespace weir::shell
