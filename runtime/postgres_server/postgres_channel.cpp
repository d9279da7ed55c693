#include <weir/shell/postgres_channel.hpp>

#include <algorithm>
#include <cerrno>
#include <utility>

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <sys/socket.h>

namespace weir::shell {
namespace {

constexpr std::size_t kReadAheadBytes = 2 << 10;  // enough for the messages of a usual query
constexpr std::size_t kFlushBytes = 64 << 10;
constexpr std::chrono::seconds kFlushWithin{60};  // the write timeout; a client that does not read holds its result in memory

}  // namespace

std::string_view PostgresFields::bytes(std::size_t size) {
  if (size > rest_.size()) throw ConnectionOver("a protocol message is truncated");
  const std::string_view taken = rest_.substr(0, size);
  rest_.remove_prefix(size);
  return taken;
}

std::int64_t PostgresFields::number(std::size_t size) {
  const std::string_view digits = bytes(size);
  std::uint64_t value = !digits.empty() && (digits.front() & 0x80) != 0 ? ~std::uint64_t{0} : 0;
  for (const char digit : digits) value = value << 8 | static_cast<unsigned char>(digit);
  return static_cast<std::int64_t>(value);
}

std::string PostgresFields::text() {
  std::string taken(bytes(rest_.find('\0')));
  bytes(1);
  return taken;
}

std::optional<std::string> PostgresFields::value() {
  const std::int64_t size = number(4);
  return size < 0 ? std::nullopt : std::optional(std::string(bytes(static_cast<std::size_t>(size))));
}

std::string big_endian(std::int64_t number, std::size_t size) {
  std::string bytes(size, '\0');
  for (std::size_t i = size; i > 0; --i, number >>= 8) bytes[i - 1] = static_cast<char>(number & 0xff);
  return bytes;
}

void append_value_field(std::string& out, const std::optional<std::string>& value) {
  out += big_endian(value ? static_cast<std::int64_t>(value->size()) : -1, 4);
  if (value) out += *value;
}

void PostgresChannel::FreeTls::operator()(ssl_st* tls) const { SSL_free(tls); }

void PostgresChannel::wait(long result, short events, std::optional<std::chrono::steady_clock::time_point> deadline) const {
  if (tls_) {
    const int error = SSL_get_error(tls_.get(), static_cast<int>(result));
    ERR_clear_error();
    if (error != SSL_ERROR_WANT_READ && error != SSL_ERROR_WANT_WRITE) throw ConnectionOver("the connection was closed");
    events = error == SSL_ERROR_WANT_READ ? POLLIN : POLLOUT;
  } else if (result == 0 || (errno != EAGAIN && errno != EINTR)) {
    throw ConnectionOver("the connection was closed");
  }
  const auto left = deadline ? std::chrono::ceil<std::chrono::milliseconds>(*deadline - std::chrono::steady_clock::now()).count() : -1;
  pollfd watched{socket_, events, 0};
  if ((deadline && left <= 0) || ::poll(&watched, 1, static_cast<int>(left)) == 0)
    throw ConnectionOver("timeout while waiting for the client");
}

std::string PostgresChannel::read(std::size_t size) {
  std::size_t done = in_.size();
  if (done < size) in_.resize(reads_ahead_ ? std::max(size, kReadAheadBytes) : size);
  while (done < size) {
    const std::size_t room = in_.size() - done;
    const long got = tls_ ? SSL_read(tls_.get(), &in_[done], static_cast<int>(room)) : ::recv(socket_, &in_[done], room, 0);
    if (got > 0) done += static_cast<std::size_t>(got);
    else wait(got, POLLIN, deadline_);
  }
  in_.resize(done);
  if (done == size && size > kReadAheadBytes) return std::exchange(in_, {});
  std::string bytes = in_.substr(0, size);
  in_.erase(0, size);
  return bytes;
}

std::string PostgresChannel::read_body(std::size_t most_bytes) {
  const std::string head = read(4);
  const std::int64_t size = PostgresFields(head).number(4) - 4;
  if (size < 0 || size > static_cast<std::int64_t>(most_bytes))
    throw ConnectionOver("a protocol message exceeds the limit of " + std::to_string(most_bytes) + " bytes");
  return read(static_cast<std::size_t>(size));
}

void PostgresChannel::begin_tls(ssl_ctx_st* context) {
  tls_.reset(SSL_new(context));
  if (!tls_ || SSL_set_fd(tls_.get(), socket_) != 1) throw ConnectionOver("cannot start TLS");
  SSL_set_accept_state(tls_.get());  // the first read performs the handshake
}

void PostgresChannel::send(char kind, const std::string& body) {
  out_.append(1, kind).append(big_endian(static_cast<std::int64_t>(body.size()) + 4, 4)).append(body);
  if (out_.size() >= kFlushBytes) flush();
}

void PostgresChannel::flush() {
  const auto deadline = std::chrono::steady_clock::now() + kFlushWithin;
  for (std::string_view rest = out_; !rest.empty();) {
    const long sent =
        tls_ ? SSL_write(tls_.get(), rest.data(), static_cast<int>(rest.size())) : ::send(socket_, rest.data(), rest.size(), MSG_NOSIGNAL);
    if (sent > 0) rest.remove_prefix(static_cast<std::size_t>(sent));
    else wait(sent, POLLOUT, deadline);
  }
  out_.clear();
}

}  // namespace weir::shell
