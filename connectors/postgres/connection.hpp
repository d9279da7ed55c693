// A connection to PostgreSQL whose calls block until the server answers or a StopSignal is raised. One thread.
//
// Calls throw Failure where another try may work (the server is away, full, read-only or locked) and PermanentFailure where the server has
// understood and refused. Messages are one line with the server's address. After either, the connection is of no more use, unless
// it was a ServerRefusal or a LockTimeout, and go_on() is called.
#pragma once

#include <array>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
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
  Secret key_password = {};  // of the client's encrypted `sslkey`
};

/// Equal for connection strings that lead to the same database as the same user. It contains no password.
std::string database_identity(const std::string& connection);

/// A name as SQL has it, in quotes, whatever characters it has.
std::string quote_name(std::string_view name);
/// The same for "table" or "schema.table".
std::string quote_table(std::string_view table);
/// "a", "b"
std::string quote_names(const std::vector<std::string>& names);
/// Joins `text_of(item)` for each item, in order, with a separator between them.
std::string comma_list(const auto& items, const auto& text_of, const char* separator = ", ") {
  std::string list;
  for (const char* before = ""; const auto& item : items) list.append(std::exchange(before, separator)).append(text_of(item));
  return list;
}
/// A text as a constant of SQL.
std::string quote_text(std::string_view text);

/// The fields of the server's error; those that it leaves out are empty.
struct ServerReport {
  std::string state;    // SQLSTATE
  std::string context;  // where it happened, the innermost place first, a line each
  std::string routine;  // of the server's source
  std::string schema;
  std::string table;
  std::string column;
  std::string constraint;
};

/// The server has understood a statement and refused it.
class ServerRefusal : public PermanentFailure {
 public:
  ServerRefusal(const std::string& message, ServerReport report)
      : PermanentFailure(message), report_(std::make_shared<const ServerReport>(std::move(report))) {}

  const ServerReport& report() const { return *report_; }

 private:
  std::shared_ptr<const ServerReport> report_;  // owned by the copies of the exception
};

class Connection {
 public:
  enum class Mode : std::uint8_t {
    Queries,
    Replication,
    Transactions,  // sets nothing in a session that a pooler may lend to others; statements that read or write values follow begin()
  };

  /// Statements that begin a transaction, with the settings that other modes have for their session.
  static std::string begin();

  /// The signal must outlive this.
  Connection(const Server& server, const StopSignal& stop, Mode mode = Mode::Queries);
  ~Connection();
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  /// "PostgreSQL at db:5432"
  const std::string& title() const { return title_; }
  /// The server's process for this connection.
  int process() const;
  /// From now on a server that is silent for so long is taken for gone, unless `is_at_work` then knows better.
  void expect_answers_within(Duration time, std::function<bool()> is_at_work = {});

  /// Runs statements and returns their rows. Returns early when one of them begins to copy.
  std::vector<Tuple> run(const std::string& sql);
  /// Runs a query that has one row, and returns its first column.
  std::optional<std::string> value(const std::string& sql) { return run(sql).at(0).at(0); }
  /// Whether a query has a row.
  bool exists(const std::string& sql) { return !run(sql).empty(); }
  /// run() in steps, for a statement that may take long.
  void ask(const std::string& sql);
  bool answers_within(Duration patience);
  std::vector<Tuple> answer();
  /// Runs a query with a result of any size, row by row.
  void each_row(const std::string& sql, const std::function<void(Tuple)>& take);
  /// After a ServerRefusal: reads the rest of the answer, so that the next statement can roll back.
  void go_on() { take_results({}); }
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

  /// Where libpq may connect: host, hostaddr and port.
  using Host = std::array<std::string, 3>;

  /// With `hosts`, they take the place of those that the server's string names.
  void start(const Server& server, Mode mode, const std::vector<Host>& hosts);
  std::string setting(std::string_view keyword) const;
  std::vector<Host> hosts() const;
  bool finish_connecting(Duration patience);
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
  std::function<bool()> is_at_work_;
};

}  // namespace weir::postgres
