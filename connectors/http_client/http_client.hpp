// HTTP requests, by libcurl. Connections are kept between requests, and redirections are left to the caller, who knows
// whether credentials may follow them. One thread at a time.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <weir/connectors/tcp_socket.hpp>

namespace weir {

class ObjectBody;

/// For the first request of a job, so that a wrong address is told within ten seconds.
inline constexpr Duration kFirstRequestLimit{8'000};

/// PEM files by which a client shows who it is.
struct ClientCertificate {
  std::string certificate = {};  // empty: none
  std::string key = {};          // empty: it is in the certificate's file
  std::string password = {};     // of the key
};

struct StoreRequest {
  std::string method = "GET";
  std::string url = {};
  std::vector<std::string> headers = {};  // "name: value"
  std::string_view body = {};             // of PUT, POST and PATCH
  Duration limit{0};                      // for all of it; 0: as long as bytes move
  bool direct = false;                    // not by a proxy that the environment names
  ClientCertificate certificate = {};
  Duration connect_limit{5'000};               // a host that is gone does not answer at all
  Duration silence_limit{60'000};              // without any byte, after which the connection is considered dead
  std::size_t max_response_bytes = 256 << 20;  // after decompression
  std::string proxy = {};                      // a URL, which overrides the environment
  std::string_view trusted_certificates = {};  // PEM text, in addition to the system's directory of authorities
  bool accepts_compression = false;
  bool only_connects = false;  // and sends nothing; the client must not be used afterwards
  bool insecure = false;       // the server's certificate and name are not verified
};

struct StoreAnswer {
  long status = 0;
  std::string body;
  std::string tag;           // the header ETag
  std::string location;      // of a redirection
  std::int64_t length = -1;  // the header Content-Length
  std::string range = {};    // the header Content-Range

  Duration retry_after{0};                                        // the header Retry-After, which has seconds or a date
  std::vector<std::pair<std::string, std::string>> headers = {};  // all of them, with lower-case names
};

class ResponseTooLarge : public Failure {
 public:
  using Failure::Failure;
};

class StoreHttpClient {
 public:
  /// `server` is what messages call it. `authorities` is a PEM file; empty: those of the system. The signal must outlive this.
  StoreHttpClient(std::string server, std::string authorities, const StopSignal& stop);
  ~StoreHttpClient();
  StoreHttpClient(const StoreHttpClient&) = delete;
  StoreHttpClient& operator=(const StoreHttpClient&) = delete;

  /// Throws Failure when no answer comes. The message has no part of the URL, which may hold a token.
  StoreAnswer send(const StoreRequest& request);
  /// Likewise for an idempotent PUT with this body.
  StoreAnswer upload(const StoreRequest& request, const ObjectBody& body);

 private:
  struct Handles;

  /// Runs the transfer, which has been set up for the request.
  StoreAnswer perform(const StoreRequest& request);

  const std::string server_;
  const std::string authorities_;
  const StopSignal& stop_;
  std::unique_ptr<Handles> handles_;
};

/// Writes all bytes as %XX but letters, digits, -._~ and those in `kept`.
std::string percent_encoded(std::string_view text, std::string_view kept = {});

/// The value of the header Range. `bytes` must not be 0.
std::string byte_range(std::uint64_t offset, std::uint64_t bytes);

/// Parses a date such as "Sun, 06 Nov 1994 08:49:37 GMT" into the time since 1970.
std::optional<Duration> parse_http_date(const std::string& text);

struct HttpOrigin {
  std::string scheme;  // "http://" or "https://"
  std::string host;    // with its port, if it has one
};

/// Reads "https://host:port". Throws PermanentFailure, naming `option`, when the text has anything else, such as a password.
HttpOrigin http_origin(std::string_view text, const std::string& option);

}  // namespace weir
