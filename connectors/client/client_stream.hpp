// A connection to a server, with or without TLS. Every wait has a timeout and ends when a StopSignal is raised. All functions throw
// Failure with the server's name and the cause; the connection is unusable afterwards. One thread.
//
// A program needs OpenSSL only if it uses this header.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>

#include <weir/connectors/tcp_socket.hpp>

struct ssl_st;      // NOLINT(readability-identifier-naming): OpenSSL's
struct ssl_ctx_st;  // NOLINT(readability-identifier-naming)

namespace weir {

/// Makes OpenSSL reject a server whose certificate is not for `host`, or is not signed by the PEM file `authorities`. If that is empty,
/// the system's authorities are trusted. Throws PermanentFailure.
void require_trust(ssl_ctx_st& context, const std::string& host, const std::string& authorities);

class ClientStream {
 public:
  /// Paths of PEM files, each of which may be empty, and the password of the key.
  struct Tls {
    std::string authorities = {};
    std::string certificate = {};
    std::string key = {};
    std::string key_password = {};
  };

  /// Connects. `name` is for messages, as in "Redis at localhost:6379". The signal must outlive the stream.
  ClientStream(std::string name, const TcpAddress& address, Duration timeout, const StopSignal& stop);

  const std::string& name() const { return name_; }

  /// Performs the TLS handshake. Call it before anything is sent.
  void encrypt(Tls tls, Duration timeout);
  /// Sends all bytes. The timeout applies to each wait.
  void write(std::string_view bytes, Duration timeout);
  /// Returns the number of bytes received, or 0 if none arrived in time.
  std::size_t read_some(std::span<char> bytes, Duration timeout);

  [[noreturn]] void fail(const std::string& cause) const;

 private:
  TcpSocket connect(const TcpAddress& address, Duration timeout) const;
  void write_plain(std::string_view bytes, Duration timeout);
  /// Repeats a call of OpenSSL until it succeeds, and sends what it has written. Returns false on a timeout.
  bool complete(const auto& call, Duration timeout);
  /// Returns false on a timeout.
  bool wait(short events, Duration timeout) const;
  [[noreturn]] void fail_with_errno(int code) const;

  const std::string name_;
  const std::string host_;
  const StopSignal& stop_;
  TcpSocket socket_;
  std::unique_ptr<ssl_st, void (*)(ssl_st*)> tls_;  // null without TLS
};

}  // namespace weir
