#include <weir/node/http_message.hpp>

#include <utility>

#include <weir/encoding/ascii.hpp>

namespace weir {

HttpAnswer http_error(std::uint32_t status, std::string why) { return http_json(api::ErrorInfo{std::move(why)}, status); }

HttpAnswer http_error(const BundleError& error) {
  switch (error.fault) {
    case BundleError::Fault::Bundle: return http_error(http::kBadRequest, error.message);
    case BundleError::Fault::NoRoom: return http_error(http::kNoRoom, error.message);
    case BundleError::Fault::Disk: break;
  }
  return http_error(http::kOurFault, error.message);
}

HttpAnswer http_error(const QueryError& error) {
  if (error.fault == QueryError::Fault::Gone) return http_error(http::kConflict, error.message);
  return error.fault == QueryError::Fault::NotNow ? try_again(error.message, std::chrono::seconds(1)) : bad_request(error);
}

HttpAnswer bad_request(const Error& error) { return http_error(http::kBadRequest, error.message); }

HttpAnswer try_again(std::string why, std::chrono::seconds after) {
  HttpAnswer answer = http_error(http::kUnavailable, std::move(why));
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
