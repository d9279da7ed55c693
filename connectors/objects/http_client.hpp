// Requests to an object store, by libcurl. Connections are kept between requests, and redirections are left to the caller, who knows
// whether credentials may follow them. One thread at a time.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <weir/connectors/tcp_socket.hpp>

namespace weir {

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
  std::string_view body = {};             // of PUT and POST
  Duration limit{0};                      // for all of it; 0: as long as bytes move
  bool direct = false;                    // not by a proxy that the environment names
  ClientCertificate certificate = {};
};

struct StoreAnswer {
  long status = 0;
  std::string body;
  std::string tag;           // the header ETag
  std::string location;      // of a redirection
  std::int64_t length = -1;  // the header Content-Length
  std::string range = {};    // the header Content-Range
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

 private:
  struct Handles;

  const std::string server_;
  const std::string authorities_;
  const StopSignal& stop_;
  std::unique_ptr<Handles> handles_;
};

/// Writes all bytes as %XX but letters, digits, -._~ and those in `kept`.
std::string percent_encoded(std::string_view text, std::string_view kept = {});

struct HttpOrigin {
  std::string scheme;  // "http://" or "https://"
  std::string host;    // with its port, if it has one
};

/// Reads "https://host:port". Throws PermanentFailure, naming `option`, when the text has anything else, such as a password.
HttpOrigin http_origin(std::string_view text, const std::string& option);

}  // namespace weir
