// HTTP requests and responses as the routes see them, independent of the transport.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include <weir/base/http_status.hpp>
#include <weir/node/api_types.hpp>
#include <weir/node/bundle_store.hpp>
#include <weir/node/http_head.hpp>
#include <weir/node/query_support.hpp>

namespace weir {

struct HttpRequest {
  std::string method;
  std::string path;  // decoded
  std::multimap<std::string, std::string> query;
  HttpHead head;
  BundlePieces body;  // the pieces of the head's body_bytes
  int socket = -1;    // only to see whether the client is still there
};

/// A request that has found its route.
struct HttpCall : HttpRequest {
  std::uint64_t id = 0;   // the job id or node id in the path
  std::string json = {};  // the whole body, where the route takes a record
  Principal principal = {};
};

struct HttpAnswer {
  std::uint32_t status = 200;
  std::string body;
  std::string type = "application/json";
  std::optional<std::chrono::seconds> retry_after = {};                    // Retry-After
  std::string_view caching = "no-store";                                   // Cache-Control
  std::string_view policy = "default-src 'none'; frame-ancestors 'none'";  // Content-Security-Policy
  std::string_view location = {};                                          // of a redirect
  NextLines stream = {};                                                   // instead of the body
};

using HttpHandler = HttpAnswer(const HttpCall&);

template <class T>
HttpAnswer http_json(const T& content, std::uint32_t status = http::kOk) {
  return {status, api::to_json(content)};
}

/// Error responses in the format of the API.
HttpAnswer http_error(std::uint32_t status, std::string why);
HttpAnswer http_error(std::uint32_t status, const Error& error);
HttpAnswer http_error(const BundleError& error);
HttpAnswer http_error(const QueryError& error);
HttpAnswer bad_request(const Error& error);
/// The inverse of http_error().
Error error_of_response(const HttpAnswer& answer);
HttpAnswer try_again(std::string why, std::chrono::seconds after, const SharedErrorDetails& details = {});

/// The caller has checked the size.
Result<std::string> whole_body(const HttpRequest& request);

/// `type` is in lower case.
bool has_content_type(const HttpHead& head, std::string_view type);

inline std::string last_segment(std::string_view path) { return std::string(path.substr(path.rfind('/') + 1)); }
inline std::string parent_path(std::string_view path) { return std::string(path.substr(0, path.rfind('/'))); }

}  // namespace weir
