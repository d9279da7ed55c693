#include <weir/node/http_message.hpp>

#include <utility>

#include <weir/encoding/ascii.hpp>
#include <weir/wire/legacy_errors.hpp>

namespace weir {

HttpAnswer http_error(std::uint32_t status, std::string why) { return http_json(api::ErrorInfo{std::move(why)}, status); }

HttpAnswer http_error(std::uint32_t status, const Error& error) {
  return http_json(api::ErrorInfo{error.message, {}, details_if_any(error.details)}, status);
}

Error error_of_response(const HttpAnswer& answer) {
  const auto info = api::from_json<api::ErrorInfo>(answer.body);
  if (!info) return info.error();
  if (info->details) return {info->error, *info->details};
  return {info->error, answer.status == http::kConflict ? wire::legacy_refusal_details(info->error) : ErrorDetails()};
}

HttpAnswer http_error(const BundleError& error) {
  switch (error.fault) {
    case BundleError::Fault::Bundle: return http_error(http::kBadRequest, error);
    case BundleError::Fault::NoRoom: return http_error(http::kNoRoom, error);
    case BundleError::Fault::Disk: break;
  }
  return http_error(http::kOurFault, error);
}

HttpAnswer http_error(const QueryError& error) {
  if (error.fault == QueryError::Fault::Gone) return http_error(http::kConflict, error);
  return error.fault == QueryError::Fault::NotNow ? try_again(error.message, std::chrono::seconds(1), error.details) : bad_request(error);
}

HttpAnswer bad_request(const Error& error) { return http_error(http::kBadRequest, error); }

HttpAnswer try_again(std::string why, std::chrono::seconds after, const SharedErrorDetails& details) {
  HttpAnswer answer = http_error(http::kUnavailable, Error{std::move(why), details});
  answer.retry_after = after;
  return answer;
}

Result<std::string> whole_body(const HttpRequest& request) {
  std::string body;
  while (body.size() < request.head.body_bytes) {
    const auto piece = request.body();
    if (!piece) return piece.error();
    if (!*piece) break;
    body += **piece;
  }
  return body;
}

bool has_content_type(const HttpHead& head, std::string_view type) {
  const std::string_view found = std::string_view(head.content_type).substr(0, head.content_type.find(';'));
  return ascii::lowercase(found).starts_with(type) && found.find_first_not_of(' ', type.size()) == found.npos;
}

}  // namespace weir
