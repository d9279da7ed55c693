#include <weir/http_client/zero_copy_sender.hpp>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <cstring>

#include <curl/curl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/sendfile.h>

#include <weir/base/ignored_signal.hpp>
#include <weir/encoding/ascii.hpp>

namespace weir {
namespace {

constexpr std::string_view kPlainScheme = "http://";
constexpr std::string_view kEndOfHead = "\r\n\r\n";

bool may_need_proxy(const StoreRequest& request) {
  const auto is_set = [](const char* variable) {
    const char* const value = std::getenv(variable);
    return value != nullptr && *value != '\0';
  };
  return !request.proxy.empty() || std::ranges::any_of(std::array{"http_proxy", "all_proxy", "ALL_PROXY"}, is_set);
}

/// Empty unless this is a valid http:// URL with a path and without a user.
std::optional<TcpAddress> plain_address_of(const std::string& url) {
  if (!url.starts_with(kPlainScheme) || url.find('/', kPlainScheme.size()) >= url.find_first_of("@?#")) return std::nullopt;
  const std::unique_ptr<CURLU, decltype(&curl_url_cleanup)> parsed(curl_url(), curl_url_cleanup);
  if (curl_url_set(parsed.get(), CURLUPART_URL, url.c_str(), 0) != CURLUE_OK) return std::nullopt;
  const auto part = [&](CURLUPart which) {
    char* text = nullptr;
    curl_url_get(parsed.get(), which, &text, CURLU_DEFAULT_PORT);
    const std::unique_ptr<char, decltype(&curl_free)> owned(text, curl_free);
    return std::string(ascii::trimmed(owned ? text : "", "[]"));
  };
  return TcpAddress{part(CURLUPART_HOST), static_cast<std::uint16_t>(std::strtoul(part(CURLUPART_PORT).c_str(), nullptr, 10))};
}

std::string request_head(const StoreRequest& request, std::uint64_t body_bytes) {
  const std::string rest = request.url.substr(kPlainScheme.size());
  std::string head = request.method + " " + rest.substr(rest.find('/')) + " HTTP/1.1\r\n";
  if (std::ranges::none_of(request.headers, [](const std::string& header) { return ascii::lowercase(header).starts_with("host:"); }))
    head += "Host: " + rest.substr(0, rest.find('/')) + "\r\n";
  for (const std::string& header : request.headers) head.append(header).append("\r\n");
  return head.append("Content-Length: ").append(std::to_string(body_bytes)).append(kEndOfHead);
}

/// One request and the head of its response, on a non-blocking socket. The two steps return false if the connection has failed.
class ZeroCopyExchange {
 public:
  ZeroCopyExchange(int socket, std::string head, const ObjectBody& body) : socket_(socket), head_(std::move(head)), body_(body) {}

  bool send_more() {
    if (sent_ == 0) set_cork(1);
    const auto [bytes, range] =
        sent_ < head_.size() ? ObjectBody::Segment{std::string_view(head_).substr(sent_)} : body_.segment_at(sent_ - head_.size());
    auto offset = static_cast<off_t>(range.offset);
    const ssize_t count =
        range.file ? ::sendfile(socket_, range.file->get(), &offset, range.bytes) : ::send(socket_, bytes.data(), bytes.size(), 0);
    if (count <= 0) return count < 0 && (errno == EAGAIN || errno == EINTR);
    sent_ += static_cast<std::uint64_t>(count);
    if (is_sent()) set_cork(0);
    return true;
  }

  bool receive_more() {
    constexpr std::size_t kMostHeadBytes = 64 << 10;  // far more than any store sends
    std::array<char, 4096> block{};
    const ssize_t count = ::recv(socket_, block.data(), block.size(), 0);
    if (count <= 0) return count < 0 && (errno == EAGAIN || errno == EINTR);
    response_ += ascii::lowercase(std::string_view(block.data(), static_cast<std::size_t>(count)));
    received_ += static_cast<std::size_t>(count);
    // A DataNode sends "100 Continue" without being asked.
    while (is_answered() && has_status(100)) response_.erase(0, response_.find(kEndOfHead) + kEndOfHead.size());
    return received_ <= kMostHeadBytes;
  }

  bool is_sent() const { return sent_ == head_.size() + body_.size(); }
  bool is_answered() const { return contains(kEndOfHead); }
  bool has_status(long status) const {
    const std::string code = " " + std::to_string(status) + " ";
    return response_.starts_with("http/1.1" + code) || response_.starts_with("http/1.0" + code);
  }
  bool keeps_connection() const {
    return response_.starts_with("http/1.1") && response_.find(kEndOfHead) + kEndOfHead.size() == response_.size() &&
           contains("\ncontent-length: 0\r") && !contains("\nconnection: close") && !contains("\ntransfer-encoding:");
  }

 private:
  /// While it is 1, the end of a segment waits for the next one instead of becoming a short packet.
  void set_cork(int value) const { ::setsockopt(socket_, IPPROTO_TCP, TCP_CORK, &value, sizeof value); }
  bool contains(std::string_view text) const { return response_.find(text) != std::string::npos; }

  const int socket_;
  const std::string head_;
  const ObjectBody& body_;
  std::uint64_t sent_ = 0;
  std::size_t received_ = 0;
  std::string response_;  // in lower case
};

}  // namespace

Result<std::optional<long>> ZeroCopySender::send(const StoreRequest& request, const ObjectBody& body, const StopSignal& stop) {
  constexpr std::optional<long> kNoSuccess;
  const std::optional<TcpAddress> address = plain_address_of(request.url);
  if (!address || may_need_proxy(request) || !stop.sleep(Duration(0))) return kNoSuccess;
  if (const auto connected = connect(*address, request.connect_limit, stop); !connected) {
    if (connected.error().message == std::strerror(ETIMEDOUT)) return connected.error();
    return kNoSuccess;
  }
  block_broken_pipes();
  std::optional<TcpSocket> socket = std::exchange(socket_, std::nullopt);
  ZeroCopyExchange exchange(socket->descriptor(), request_head(request, body.size()), body);
  while (!exchange.is_answered()) {
    const short events = exchange.is_sent() ? POLLIN : POLLIN | POLLOUT;
    std::array watched{pollfd{socket->descriptor(), events, 0}, pollfd{stop.descriptor(), POLLIN, 0}};
    const int ready = ::poll(watched.data(), watched.size(), static_cast<int>(request.silence_limit.count()));
    if (ready < 0 && errno == EINTR) continue;
    if (ready == 0) return Error{"the upload has timed out"};
    if (ready < 0 || watched[1].revents != 0) return kNoSuccess;
    if (!(watched[0].revents == POLLOUT ? exchange.send_more() : exchange.receive_more())) return kNoSuccess;
  }
  for (const long status : {200, 201}) {
    if (!exchange.is_sent() || !exchange.has_status(status)) continue;
    if (exchange.keeps_connection()) socket_.swap(socket);
    return std::optional(status);
  }
  return kNoSuccess;
}

Result<void> ZeroCopySender::connect(const TcpAddress& address, Duration timeout, const StopSignal& stop) {
  if (socket_ && address_ == to_text(address)) {
    pollfd closed{socket_->descriptor(), POLLIN, 0};
    if (::poll(&closed, 1, 0) == 0) return {};
  }
  socket_.reset();
  auto connected = TcpSocket::connect(address, timeout, stop);
  if (!connected) return connected.error();
  const int socket = socket_.emplace(std::move(connected).value()).descriptor();
  address_ = to_text(address);
  const int enabled = 1;
  ::setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &enabled, sizeof enabled);
  // The send queue refers to pages of the file, which may get other content once the request is abandoned. So closing must discard it.
  const linger discard{.l_onoff = 1, .l_linger = 0};
  ::setsockopt(socket, SOL_SOCKET, SO_LINGER, &discard, sizeof discard);
  return {};
}

}  // namespace weir
