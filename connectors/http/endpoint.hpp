// Where requests go and how they are sent: the options that the lookup, the polling source and the sink share. Values.
#pragma once

#include <bitset>
#include <string>
#include <string_view>
#include <vector>

#include <weir/base/time.hpp>
#include <weir/connectors/secret.hpp>

namespace weir {

/// A set of status codes, such as "2XX,404,!203". Exclusions apply wherever they stand.
///
///   codes := (item ("," item)*)?        item := "!"? digit1-5 (digit digit | "XX")
class HttpStatusCodes {
 public:
  /// Throws PermanentFailure for any other text.
  HttpStatusCodes(const char* codes = "");

  bool contains(long status) const { return status >= 0 && status < kEnd && codes_[static_cast<std::size_t>(status)]; }
  HttpStatusCodes without(const HttpStatusCodes& other) const;

 private:
  static constexpr long kEnd = 600;

  std::bitset<kEnd> codes_;
};

struct HttpHeader {
  std::string name;
  Secret value;             // read for each request, so a file may be rotated
  std::string prefix = {};  // precedes the value, such as "Bearer "
};

/// Paths of PEM files.
struct HttpTls {
  std::vector<std::string> authorities = {};  // trusted in addition to those of the system
  std::string certificate = {};               // of the client
  std::string key = {};                       // empty: it is in the certificate's file
  bool insecure = false;                      // the server is not verified
};

/// After a network error, a timeout or one of `codes`. A longer Retry-After overrides the delay.
struct HttpRetries {
  int max_retries = 3;
  Duration delay{200};
  double multiplier = 2;
  Duration max_delay{60'000};
  HttpStatusCodes codes = "408,429,500,502,503,504";
};

/// Obtains a bearer token from an OAuth 2.0 token endpoint.
struct HttpOAuth {
  std::string token_url = {};        // empty: none is used
  Secret request = {};               // the form to post: "grant_type=client_credentials&client_id=...&client_secret=..."
  Duration expiry_reduction{1'000};  // how long before its expiry a token is replaced
};

struct HttpProxy {
  std::string address = {};  // "host:port"; empty: as the variables http_proxy, https_proxy and no_proxy say
  std::string user = {};
  Secret password = {};
};

struct HttpEndpoint {
  std::string url = {};
  std::vector<HttpHeader> headers = {};  // sent only to the scheme, host and port of `url`
  Duration timeout{30'000};              // of one attempt
  Duration connect_timeout{5'000};
  HttpRetries retries = {};
  std::size_t max_response_bytes = 16 << 20;
  HttpTls tls = {};
  HttpOAuth oauth = {};
  HttpProxy proxy = {};
  bool raw_authorization = false;  // otherwise an Authorization header of the form "user:password" is sent as Basic authentication
};

namespace http {

/// Throws PermanentFailure unless requests may have a header of this name.
void check_header_name(std::string_view name);

}  // namespace http
}  // namespace weir
