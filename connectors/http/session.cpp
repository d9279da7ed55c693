#include <weir/http/session.hpp>

#include <algorithm>

#include <weir/base/http_status.hpp>
#include <weir/base/parse_whole.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/encoding/base64.hpp>
#include <weir/http/body.hpp>
#include <weir/http/url.hpp>

namespace weir::http {
namespace {

constexpr int kMaxRedirects = 5;
constexpr Duration kLongPause{5'000};             // worth a warning
constexpr std::size_t kShownBodyBytes = 300;      // enough for the message of a typical API
constexpr std::size_t kShortestMaskedBytes = 4;   // masking shorter values would garble the message
constexpr std::int32_t kTokenLifeSeconds = 3600;  // if the server states none; a rejected token is replaced earlier

/// The other redirects turn a POST into a GET, which would drop its rows.
bool is_followed(const Request& request, long status) {
  return status == 307 || status == 308 || (request.method == "GET" && status >= 301 && status <= 303);
}

void mask(std::string& text, std::string_view secret) {
  if (secret.size() < kShortestMaskedBytes) return;
  for (std::size_t at = 0; (at = text.find(secret, at)) != std::string::npos; at += secret.size())
    text.replace(at, secret.size(), secret.size(), '*');
}

}  // namespace

std::string header_value(const Response& response, std::string_view name) {
  const std::string wanted = ascii::lowercase(name);
  std::string values;
  for (const auto& [key, value] : response.headers) {
    if (key == wanted) values.append(values.empty() ? "" : ", ").append(value);
  }
  return values;
}

Session::Session(HttpEndpoint endpoint) : endpoint_(std::move(endpoint)), origin_(url_origin(endpoint_.url)) {
  for (const HttpHeader& header : endpoint_.headers) {
    check_header_name(header.name);
    value_of(header);
  }
  for (const std::string& path : endpoint_.tls.authorities) authorities_ += Secret::file(path).read("a trusted certificate") + "\n";
}

void Session::probe(const StopSignal& stop) const {
  StoreRequest transfer = transfer_to(endpoint_.url);
  transfer.only_connects = true;
  Connection(origin_, stop).client.send(transfer);
}

Response Session::send(Connection& connection, const Request& request) {
  const HttpRetries& retries = endpoint_.retries;
  Duration delay{0};
  for (int retry = 0;; ++retry) {
    pause(connection.stop, delay);
    try {
      Response response = send_authorized(connection, request);
      if (!retries.codes.contains(response.status)) return response;
      const std::lock_guard lock(mutex_);
      paused_until_ = std::max(paused_until_, Clock::now() + response.retry_after);
      if (retry >= retries.max_retries || (request.caller_retries && response.retry_after > kLongPause)) return response;
    } catch (const ResponseTooLarge& failure) {
      throw PermanentFailure(std::string(failure.what()) + "; request fewer rows, or raise .max_response_bytes ('http.response.max-size')");
    } catch (const PermanentFailure&) {
      throw;
    } catch (const Failure&) {
      if (retry >= retries.max_retries) throw;
    }
    if (request.before_retry) request.before_retry();
    const auto longer = delay * retries.multiplier;
    delay = retry == 0 ? retries.delay : longer < retries.max_delay ? std::chrono::ceil<Duration>(longer) : retries.max_delay;
  }
}

void Session::pause(const StopSignal& stop, Duration at_least) {
  Duration left = at_least;
  do {
    if (!stop.sleep(left)) throw Failure("a request to " + origin_ + " was cancelled");
    const std::lock_guard lock(mutex_);
    left = std::chrono::ceil<Duration>(paused_until_ - Clock::now());
  } while (left > Duration(0));
}

Response Session::send_authorized(Connection& connection, const Request& request) {
  if (endpoint_.oauth.token_url.empty()) return follow(connection, request, "");
  const std::string token = token_other_than("", connection.stop);
  Response response = follow(connection, request, token);
  if (response.status != kUnauthorized) return response;
  return follow(connection, request, token_other_than(token, connection.stop));
}

/// Once a redirect has left the endpoint's origin, no further request has credentials. A body never leaves it.
Response Session::follow(Connection& connection, Request request, const std::string& token) const {
  bool is_trusted = true;
  for (int redirects = 0; redirects <= kMaxRedirects; ++redirects) {
    is_trusted = is_trusted && url_origin(request.url) == origin_;
    if (!is_trusted && request.method != "GET")
      throw PermanentFailure(origin_ + " redirects a request with a body to another server; if you trust it, change the URL to " +
                             url_origin(request.url));
    StoreRequest transfer = transfer_to(request.url);
    transfer.method = request.method;
    transfer.body = request.body;
    if (is_trusted) transfer.headers = header_lines(request, token);
    else transfer.certificate = {};
    Response response = connection.client.send(transfer);
    if (response.location.empty() || !is_followed(request, response.status)) return response;
    request.url = resolve_url(request.url, response.location);
  }
  throw PermanentFailure(origin_ + " redirects a request more than " + std::to_string(kMaxRedirects) + " times; check the URL");
}

StoreRequest Session::transfer_to(const std::string& url) const {
  const HttpProxy& proxy = endpoint_.proxy;
  const std::string login =
      proxy.user.empty() ? "" : percent_encoded(proxy.user) + ":" + percent_encoded(proxy.password.read("the proxy's password")) + "@";
  return {.url = url,
          .limit = endpoint_.timeout,
          .certificate = {endpoint_.tls.certificate, endpoint_.tls.key},
          .connect_limit = endpoint_.connect_timeout,
          .silence_limit = Duration(0),
          .max_response_bytes = endpoint_.max_response_bytes,
          .proxy = proxy.address.empty() ? "" : "http://" + login + url_origin("http://" + proxy.address).substr(sizeof "http://" - 1),
          .trusted_certificates = authorities_,
          .accepts_compression = true,
          .insecure = endpoint_.tls.insecure};
}

std::vector<std::string> Session::header_lines(const Request& request, const std::string& token) const {
  std::vector<std::string> lines;
  const auto add = [&](const std::string& name, const std::string& value) {
    const std::string prefix = ascii::lowercase(name) + ":";
    if (std::ranges::none_of(lines, [&](const std::string& line) { return ascii::lowercase(line.substr(0, prefix.size())) == prefix; }))
      lines.push_back(name + ": " + value);
  };
  if (!token.empty()) add("Authorization", "Bearer " + token);
  for (const HttpHeader& header : endpoint_.headers) add(header.name, value_of(header));
  for (const auto& [name, value] : request.headers) add(name, value);
  add("User-Agent", "Weir");
  return lines;
}

std::string Session::value_of(const HttpHeader& header) const {
  std::string value = header.prefix + header.value.read("the value of the header " + header.name);
  if (endpoint_.raw_authorization || ascii::lowercase(header.name) != "authorization" || value.find(':') >= value.find(' ')) return value;
  std::string basic = "Basic ";
  append_base64(basic, value);
  return basic;
}

std::string Session::token_other_than(const std::string& rejected, const StopSignal& stop) {
  const std::lock_guard lock(mutex_);
  if (!token_.empty() && token_ != rejected && Clock::now() < token_expiry_) return token_;
  const HttpOAuth& oauth = endpoint_.oauth;
  const std::string server = "the token endpoint at " + url_origin(oauth.token_url);
  const std::string form = oauth.request.read("the token request");
  StoreRequest transfer = transfer_to(oauth.token_url);
  transfer.method = "POST";
  transfer.headers = {"Accept: application/json"};
  transfer.body = form;
  const Response response = Connection(server, stop).client.send(transfer);
  token_ = json_scalar_at(response.body, "access_token");
  if (token_.empty()) {
    const std::string message = server + " responded with status " + std::to_string(response.status) + " and no access_token";
    if (endpoint_.retries.codes.contains(response.status)) throw Failure(message);
    throw PermanentFailure(message + "; check the token request: " + quoted_excerpt(json_scalar_at(response.body, "error")));
  }
  const std::chrono::seconds life(parse_whole<std::int32_t>(json_scalar_at(response.body, "expires_in")).value_or(kTokenLifeSeconds));
  token_expiry_ = Clock::now() + life - std::min<Duration>(life, oauth.expiry_reduction);
  return token_;
}

std::string Session::describe(const Response& response) {
  std::string body = response.body;
  for (const HttpHeader& header : endpoint_.headers) {
    const std::string value = value_of(header);
    mask(body, value);
    mask(body, std::string_view(value).substr(value.find(' ') + 1));  // without the scheme
  }
  const std::lock_guard lock(mutex_);
  mask(body, token_);
  return origin_ + " responded with status " + std::to_string(response.status) +
         (body.empty() ? "" : ": " + quoted_excerpt(body, kShownBodyBytes));
}

}  // namespace weir::http
