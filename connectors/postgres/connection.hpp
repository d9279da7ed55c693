// A connection to PostgreSQL whose calls block until the server answers or a StopSignal is raised. One thread.
//
// Calls throw Failure where another try may work (the server is away, full, read-only or locked) and PermanentFailure where the server has
// understood and refused. Messages are one line with the server's address. After either, the connection is of no more use.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <weir/connectors/secret.hpp>
#include <weir/connectors/tcp_socket.hpp>

struct pg_conn;
struct pg_result;

namespace weir::postgres {

/// The columns of a row in the server's text form; an empty one is NULL.
using Tuple = std::vector<std::optional<std::string>>;

struct Server {
  std::string connection;  // libpq's: "host=db dbname=shop user=weir", or a URI
  Secret password;
};

/// A name as SQL has it, in quotes, whatever characters it has.
std::string quote_name(std::string_view name);
/// The same for "table" or "schema.table".
std::string quote_table(std::string_view table);
/// "a", "b"
std::string quote_names(const std::vector<std::string>& names);
/// A text as a constant of SQL.
std::string quote_text(std::string_view text);

class Connection {
 public:
  enum class Mode : std::uint8_t { Queries, Replication };

  /// The signal must outlive this.
  Connection(const Server& server, const StopSignal& stop, Mode mode = Mode::Queries);
  ~Connection();
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  /// "PostgreSQL at db:5432"
  const std::string& title() const { return title_; }
  /// From now on a server that is silent for so long is taken for gone.
  void expect_answers_within(Duration time) { silence_ = time; }

  /// Runs statements and returns their rows. Returns early when one of them begins to copy.
  std::vector<Tuple> run(const std::string& sql);
  /// The same for a result of any size, row by row.
  void each_row(const std::string& sql, const std::function<void(Tuple)>& take);
  /// The number of a table or view. Throws PermanentFailure when there is none.
  std::string find_table(const std::string& table);
  /// Runs COPY … FROM STDIN.
  void copy_in(const std::string& sql, std::string_view rows);

  /// While copying: sends one message.
  void send(std::string_view message);
  /// While copying: the next message, unless none comes in that time.
  std::optional<std::string> receive(Duration patience);

 private:
  struct Release {
    void operator()(pg_conn* connection) const;
    void operator()(pg_result* result) const;
  };

  void start(const Server& server, Mode mode);
  bool await(short events, std::optional<Duration> patience);
  void exchange(short events);
  void flush();
  void take_results(const std::function<void(Tuple)>& take);
  [[noreturn]] void fail(const pg_result& result) const;
  [[noreturn]] void fail_unreachable(const std::string& reason = {}) const;

  const StopSignal& stop_;
  std::unique_ptr<pg_conn, Release> handle_;
  std::string title_;
  std::optional<Duration> silence_;
};

}  // namespace weir::postgres
