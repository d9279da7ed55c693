// A connection to MySQL or MariaDB whose calls block until the server answers or a StopSignal is raised. One thread at a time.
//
// Calls throw Failure if a retry may succeed: the server is unreachable, full or read-only, or a lock was not granted. They throw
// ServerError if the server has rejected the statement; the connection can then still be used. Messages include the server's address.
//
// Whatever the server's defaults are, the session has utf8mb4, the time zone UTC, autocommit and a strict SQL mode.
#pragma once

#include <array>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <weir/connectors/tcp_socket.hpp>
#include <weir/mysql/mysql_server.hpp>
#include <weir/mysql/quoting.hpp>

struct st_mysql;        // NOLINT(readability-identifier-naming): libmariadb's name
struct st_mysql_field;  // NOLINT(readability-identifier-naming): libmariadb's name

namespace weir::mysql {

/// The columns of a row in the server's text form; an empty optional is NULL.
using Tuple = std::vector<std::optional<std::string>>;

/// A row of a streamed result. It borrows the connection's buffer until the next row is read.
struct RowView {
  std::span<char* const> values;
  const unsigned long* lengths;
  const st_mysql_field* fields;

  std::size_t size() const { return values.size(); }
  std::optional<std::string_view> operator[](std::size_t column) const {
    return values[column] == nullptr ? std::nullopt : std::optional(std::string_view(values[column], lengths[column]));
  }
};

class ServerError : public PermanentFailure {
 public:
  ServerError(const std::string& message, unsigned code, std::string_view state = "HY000") : PermanentFailure(message), code_(code) {
    state.copy(state_.data(), state_.size());
  }

  /// The server's error number, such as 1146 for a missing table.
  unsigned code() const { return code_; }
  /// The SQLSTATE.
  std::string_view state() const { return {state_.data(), state_.size()}; }

 private:
  unsigned code_;
  std::array<char, 5> state_{};
};

/// The server has rolled the transaction back. The connection can still be used.
class Deadlock : public Failure {
 public:
  using Failure::Failure;
};

/// Parses MySqlServer::hosts. Throws PermanentFailure if the list is malformed.
std::vector<TcpAddress> parse_hosts(std::string_view hosts);

class Connection {
 public:
  enum class Access : std::uint8_t {
    Read,
    Write,  // among several hosts, skips those that are read-only
  };

  /// Connects to the first host that accepts the login, or throws Failure. The signal must outlive this.
  Connection(const MySqlServer& server, const StopSignal& stop, Access access = Access::Read);
  ~Connection();
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  /// "MySQL at db:3306"
  const std::string& title() const { return title_; }
  bool is_mariadb() const;
  /// 80402 for 8.4.2.
  unsigned long version() const;
  /// The longest statement that max_allowed_packet permits. The server closes the connection if it receives a longer one.
  std::size_t max_statement_bytes() const { return max_statement_bytes_; }
  /// From now on a call fails if the server is silent for this long, unless `keep_waiting` then returns true. An exception from that
  /// function ends the call. Without a limit, TCP keepalive detects a lost machine within half a minute.
  void expect_answers_within(std::optional<Duration> time, std::function<bool()> keep_waiting = {});

  /// Runs statements, separated by semicolons, and returns the rows of all of them.
  std::vector<Tuple> run(std::string_view sql);
  /// Runs a query that has one row, and returns its first column.
  std::optional<std::string> value(std::string_view sql) { return run(sql).at(0).at(0); }
  /// Streams a result of any size, without allocating for each row. An exception from `take` closes the connection.
  void each_row(std::string_view sql, const std::function<void(const RowView&)>& take);

  /// Sends a protocol command, such as COM_BINLOG_DUMP, without reading its response.
  void send_command(std::uint8_t command, std::string_view payload);
  /// The next packet, reassembled if it exceeds 16 MiB, and valid until the next call. Throws for an error packet.
  std::string_view read_packet();
  /// Whether input is buffered or arrives within this time.
  bool has_input(Duration timeout);

  /// For other calls of libmariadb. Call it anew for each of them, so that their waits obey the stop signal and the timeout.
  st_mysql* handle();
  /// Throws the error of the last call of libmariadb.
  [[noreturn]] void fail();

 private:
  struct Close {
    void operator()(st_mysql* handle) const;
  };

  void connect(const MySqlServer& server, const TcpAddress& host);
  void read_result(const std::function<void(const RowView&)>& take);
  static int on_wait(int socket, char is_read, int timeout_ms);
  void wait(int socket, short events);
  bool is_ready(int socket, short events, std::optional<Duration> timeout);
  [[noreturn]] void fail_unreachable(const std::string& reason) const;

  const StopSignal& stop_;
  std::string title_;
  std::optional<Duration> timeout_;
  std::function<bool()> keep_waiting_;
  std::exception_ptr interruption_;  // why a wait inside libmariadb was ended
  std::size_t max_statement_bytes_ = 0;
  bool requires_tls_;
  std::unique_ptr<st_mysql, Close> handle_;
};

}  // namespace weir::mysql
