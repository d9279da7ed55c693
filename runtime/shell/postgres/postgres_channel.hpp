// The messages of PostgreSQL's protocol, version 3, on a socket with or without TLS. Numbers are big-endian.
//
//   startup := size:4 body            the size counts itself
//   message := kind:1 size:4 body
//
// One thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include <weir/base/result.hpp>

struct ssl_st;
struct ssl_ctx_st;

namespace weir::shell {

/// The client is gone, too slow, or does not speak the protocol.
class ConnectionOver final : public Failure {
 public:
  using Failure::Failure;
};

/// Takes the fields of a body in turn. Throws ConnectionOver at its end.
class PostgresFields {
 public:
  explicit PostgresFields(std::string_view body) : rest_(body) {}
  std::string_view bytes(std::size_t size);
  /// With a sign.
  std::int64_t number(std::size_t size);
  std::size_t count() { return static_cast<std::uint16_t>(number(2)); }
  std::string text();
  bool empty() const { return rest_.empty(); }

 private:
  std::string_view rest_;
};

std::string big_endian(std::int64_t number, std::size_t size);
inline std::string terminated(const std::string& text) { return text.substr(0, text.find('\0')) + '\0'; }

/// All functions throw ConnectionOver.
class PostgresChannel {
 public:
  /// The socket does not block, and outlives the channel.
  explicit PostgresChannel(int socket) : socket_(socket) {}

  /// For all that is read from now on. Empty: the client may be silent for ever.
  void read_until(std::optional<std::chrono::steady_clock::time_point> deadline) { deadline_ = deadline; }
  /// Reads no byte ahead, so none that was sent in the clear counts as sent by TLS.
  std::string read(std::size_t size);
  std::string read_body(std::size_t most_bytes);
  void begin_tls(ssl_ctx_st* context);
  int socket() const { return socket_; }
  bool has_tls() const { return tls_ != nullptr; }

  void send(char kind, const std::string& body = {});
  void send_byte(char byte) { out_ += byte; }
  void flush();

 private:
  struct FreeTls {
    void operator()(ssl_st* tls) const;
  };

  /// After a call that returned `result` and moved no bytes.
  void wait(long result, short events, std::optional<std::chrono::steady_clock::time_point> deadline) const;

  int socket_;
  std::unique_ptr<ssl_st, FreeTls> tls_;
  std::optional<std::chrono::steady_clock::time_point> deadline_;
  std::string out_;
};

}  // namespace weir::shell
