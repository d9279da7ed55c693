#include <weir/shell/catalog_failure.hpp>

#include <weir/base/exception_text.hpp>
#include <weir/node/entry_store.hpp>
#include <weir/node/http_message.hpp>
#include <weir/sql/location.hpp>

namespace weir::shell {
namespace {

SqlState catalog_sqlstate(std::uint32_t status, const SharedErrorDetails& details) {
  switch (status) {
    case http::kUnavailable: return sqlstate::kCannotConnectNow;
    case http::kNoAnswer: return sqlstate::kCompletionUnknown;
    case http::kForbidden: return sqlstate::kInsufficientPrivilege;
    case kEntryChanged: return sqlstate::kSerializationFailure;
    case http::kNotFound: return sqlstate_or(details, sqlstate::kUndefinedTable);  // the job of a view
    case http::kConflict: return sqlstate_or(details, sqlstate::kWrongObjectState);
    default: return sqlstate_or(details, sqlstate::kInvalidStatement);
  }
}

}  // namespace

CatalogFailure::CatalogFailure(const std::string& message, std::uint32_t status, const SharedErrorDetails& details)
    : Failure(message, catalog_sqlstate(status, details).added_to(details)), status_(status) {}

std::string CatalogFailure::sqlstate() const { return details()->sqlstate; }

CatalogFailure current_catalog_failure() {
  Error error;
  try {
    throw;
  } catch (const CatalogFailure& failure) {
    return failure;
  } catch (const sql::SqlError& located) {
    error = {located.message(), located.details()};
  } catch (...) {
    error = current_exception_error();
  }
  const bool is_denied = error.details->sqlstate == sqlstate::kInsufficientPrivilege.code;
  return {error.message, is_denied ? http::kForbidden : http::kBadRequest, error.details};
}

std::string body_or_throw(const HttpAnswer& answer) {
  if (answer.status < http::kBadRequest) return answer.body;
  const Error error = error_of_response(answer);
  throw CatalogFailure(error.message, answer.status, error.details);
}

}  // namespace weir::shell
