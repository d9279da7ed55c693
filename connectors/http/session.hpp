// Sends requests to an endpoint with its credentials, follows redirects, and retries. The connections of one task share a session, so they
// use one token, and a Retry-After pauses all of them.
//
// Thread-safe. The functions block. They throw Failure if a later attempt may succeed, and otherwise PermanentFailure.
#pragma once

#include <chrono>
#include <functional>
#include <mutex>

#include <weir/http/endpoint.hpp>
#include <weir/http_client/http_client.hpp>

namespace weir::http {

struct Request {
  std::string method = "GET";
  std::string url = {};
  std::string body = {};
  std::vector<std::pair<std::string, std::string>> headers = {};  // the endpoint's headers of the same names take precedence

  std::function<void()> before_retry = {};
  /// The caller reports failures and tries again, so a response with a long Retry-After is returned at once. The next request waits for it.
  bool caller_retries = false;
};

using Response = StoreAnswer;

/// Joins the values with commas if there are several. Empty if there is none.
std::string header_value(const Response& response, std::string_view name);

/// One thread at a time. The signal ends all waits, and must outlive this.
struct Connection {
  Connection(const std::string& server, const StopSignal& signal) : client(server, "", signal), stop(signal) {}

  StoreHttpClient client;
  const StopSignal& stop;
};

class Session {
 public:
  /// Validates the options, and contacts no server.
  explicit Session(HttpEndpoint endpoint);

  const HttpEndpoint& endpoint() const { return endpoint_; }
  /// What messages call the server.
  const std::string& origin() const { return origin_; }

  /// Connects without sending a request.
  void probe(const StopSignal& stop) const;
  /// Returns the last response, whatever its status.
  Response send(Connection& connection, const Request& request);
  /// One line with the server, the status and the beginning of the body, in which credentials are masked.
  std::string describe(const Response& response);

 private:
  using Clock = std::chrono::steady_clock;

  void pause(const StopSignal& stop, Duration at_least);
  Response send_authorized(Connection& connection, const Request& request);
  Response follow(Connection& connection, Request request, const std::string& token) const;
  StoreRequest transfer_to(const std::string& url) const;
  std::vector<std::string> header_lines(const Request& request, const std::string& token) const;
  std::string value_of(const HttpHeader& header) const;
  std::string token_other_than(const std::string& rejected, const StopSignal& stop);

  const HttpEndpoint endpoint_;
  const std::string origin_;
  std::string authorities_;  // PEM text

  std::mutex mutex_;
  Clock::time_point paused_until_;
  std::string token_;
  Clock::time_point token_expiry_;
};

}  // namespace weir::http
