// Reads and writes the messages of the PostgreSQL wire protocol, version 3, on a socket with or without TLS. Numbers are big-endian.
//
//   startup := size:4 body            the size includes itself
//   message := kind:1 size:4 body
//
// Not thread-safe.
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

/// Thrown when the client has disconnected, has timed out, or violates the protocol.
class ConnectionOver final : public Failure {
 public:
  using Failure::Failure;
};

/// Reads the fields of a message body in order. Throws ConnectionOver when reading past the end.
class PostgresFields {
 public:
  explicit PostgresFields(std::string_view body) : rest_(body) {}
  std::string_view bytes(std::size_t size);
  /// Reads a signed integer of `size` bytes.
  std::int64_t number(std::size_t size);
  std::size_t count() { return static_cast<std::uint16_t>(number(2)); }
  std::string text();
  /// Reads `size:4 bytes`. A negative size stands for NULL.
  std::optional<std::string> value();
  bool empty() const { return rest_.empty(); }

 private:
  std::string_view rest_;
};

std::string big_endian(std::int64_t number, std::size_t size);
/// Appends what PostgresFields::value() reads.
void append_value_field(std::string& out, const std::optional<std::string>& value);
inline std::string terminated(const std::string& text) { return text.substr(0, text.find('\0')) + '\0'; }

/// All functions throw ConnectionOver.
class PostgresChannel {
 public:
  /// The socket must be non-blocking, and must outlive the channel.
  explicit PostgresChannel(int socket) : socket_(socket) {}

  /// Sets the deadline for all further reads. Without one, reads wait indefinitely.
  void read_until(std::optional<std::chrono::steady_clock::time_point> deadline) { deadline_ = deadline; }
  /// Reads ahead only after start_reading_ahead(), so that bytes sent in plain text cannot be mistaken for part of a later TLS session.
  std::string read(std::size_t size);
  std::string read_body(std::size_t most_bytes);
  void start_reading_ahead() { reads_ahead_ = true; }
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

  /// Waits for the socket after an I/O call that returned `result` without transferring any bytes.
  void wait(long result, short events, std::optional<std::chrono::steady_clock::time_point> deadline) const;

  int socket_;
  std::unique_ptr<ssl_st, FreeTls> tls_;
  std::optional<std::chrono::steady_clock::time_point> deadline_;
  std::string out_;
  std::string in_;  // bytes that were read ahead
  bool reads_ahead_ = false;
};

}  // namespace weir::shell
