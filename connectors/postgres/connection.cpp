#include <weir/postgres/connection.hpp>

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>

#include <libpq-fe.h>
#include <poll.h>
#include <sys/socket.h>

#include <weir/base/login_rejected.hpp>
#include <weir/connectors/lock_timeout.hpp>

namespace weir::postgres {
namespace {

constexpr Duration kConnectPatience{8'000};   // a wrong address is told within ten seconds
constexpr Duration kLeastHostPatience{2'000};  // of one among several; libpq's least
constexpr std::size_t kCopyBytes = 64 << 10;  // of one message; libpq would buffer any amount

constexpr const char* kUsualPort = "5432";

// Values have one text form, whatever the server's defaults are.
constexpr std::array kTextForms{"DateStyle = ISO", "TimeZone = 'UTC'", "extra_float_digits = 3", "IntervalStyle = postgres",
                                "bytea_output = hex"};
// The server notices a client whose machine is gone.
constexpr const char* kKeepAlive = "SET tcp_keepalives_idle = 10; SET tcp_keepalives_interval = 5; SET tcp_keepalives_count = 3";

std::string text_form_statements(std::string_view verb) {
  std::string statements;
  for (const char* setting : kTextForms) statements.append(verb).append(setting).append("; ");
  return statements;
}

/// Of one of libpq's lists, in which a single entry holds for all hosts.
std::string list_entry(std::string_view list, std::size_t index) {
  for (; index > 0 && list.find(',') != std::string_view::npos; --index) list.remove_prefix(list.find(',') + 1);
  return std::string(list.substr(0, list.find(',')));
}

/// Encloses a text in `quote`, and doubles each of the `special` characters in it.
std::string enclosed(std::string_view text, char quote, std::string_view special) {
  std::string out(1, quote);
  for (const char c : text) {
    if (c == '\0') throw PermanentFailure("PostgreSQL: a name or string contains a zero byte");
    out.append(special.find(c) == std::string_view::npos ? 1 : 2, c);
  }
  return out + quote;
}

/// The string is never quoted in a message, since it may hold a password.
void require_usable(const std::string& connection) {
  const std::unique_ptr<PQconninfoOption, decltype(&PQconninfoFree)> options(PQconninfoParse(connection.c_str(), nullptr), PQconninfoFree);
  if (!options || connection.empty())
    throw PermanentFailure("PostgreSQL: .connection must be like \"host=db dbname=shop user=weir\" or \"postgresql://weir@db/shop\"");
  for (const PQconninfoOption* option = options.get(); option->keyword != nullptr; ++option) {
    if (option->val != nullptr && std::string_view(option->keyword).ends_with("password"))
      throw PermanentFailure("PostgreSQL: .connection has a password, which others may see; give it as .password = Secret::file(…)");
  }
}

/// By SQLSTATE: connection, deadlock, resources, shutdown, disk; read-only, idle for too long, in use.
bool may_pass(std::string_view state) {
  constexpr std::array kPassing{"08", "40", "53", "57", "58", "25006", "25P03", "55006"};
  return std::ranges::any_of(kPassing, [&](const char* begin) { return state.starts_with(begin); });
}

/// The server's catalog functions do not keep to the snapshot of a query, and report an object that was dropped meanwhile as an internal
/// error. Such errors share one SQLSTATE, but their messages are never translated.
bool is_dropped_during_lookup(std::string_view state, std::string_view message) {
  return state == "XX000" && (message.starts_with("cache lookup failed") || message.starts_with("could not open relation with OID"));
}

std::string or_empty(const char* text) { return text == nullptr ? "" : text; }

Tuple tuple_of(const PGresult* result, int row) {
  Tuple tuple(static_cast<std::size_t>(PQnfields(result)));
  for (int column = 0; auto& value : tuple) {
    if (PQgetisnull(result, row, column) == 0) value = PQgetvalue(result, row, column);
    ++column;
  }
  return tuple;
}

}  // namespace

std::string quote_name(std::string_view name) { return enclosed(name, '"', "\""); }

std::string quote_text(std::string_view text) { return "E" + enclosed(text, '\'', "'\\"); }

std::string quote_table(std::string_view table) {
  const auto dot = table.find('.');
  return dot == std::string_view::npos ? quote_name(table) : quote_name(table.substr(0, dot)) + "." + quote_name(table.substr(dot + 1));
}

std::string quote_names(const std::vector<std::string>& names) { return comma_list(names, quote_name); }

void Connection::Release::operator()(pg_conn* connection) const { PQfinish(connection); }
void Connection::Release::operator()(pg_result* result) const { PQclear(result); }

Connection::Connection(const Server& server, const StopSignal& stop, Mode mode) : stop_(stop), silence_(kConnectPatience) {
  start(server, mode, {});
  // libpq goes on to the next host when one refuses, and leaves it to its caller to give up on a silent one.
  std::vector<Host> left = hosts();
  const std::string timeout = setting("connect_timeout");
  int seconds = 0;
  std::from_chars(timeout.data(), timeout.data() + timeout.size(), seconds);
  const Duration patience = std::max(kLeastHostPatience, seconds > 0 ? std::chrono::seconds(seconds) : kConnectPatience / std::ssize(left));
  while (!finish_connecting(patience)) {
    const std::string port = or_empty(PQport(handle_.get())).empty() ? kUsualPort : PQport(handle_.get());
    const auto is_silent = [&](const Host& host) {
      return (host[0].empty() ? host[1] : host[0]) == PQhost(handle_.get()) && host[2] == port;
    };
    const auto silent = std::ranges::find_if(left, is_silent);
    if (silent == left.end() || left.size() == 1) fail_unreachable("it does not answer");
    left.erase(silent);
    start(server, mode, left);
  }
  PQsetnonblocking(handle_.get(), 1);
  if (mode != Mode::Transactions) run(text_form_statements("SET ") + kKeepAlive);
  else if (value("SELECT pg_backend_pid()") == std::to_string(PQbackendPID(handle_.get()))) run(kKeepAlive);  // no pooler
  // Such a database holds any bytes, and would end the whole query or stream at a value that is not UTF-8.
  if (mode != Mode::Transactions && or_empty(PQparameterStatus(handle_.get(), "server_encoding")) == "SQL_ASCII")
    run("SET client_encoding = SQL_ASCII");
  silence_.reset();
}

Connection::~Connection() = default;

std::string database_identity(const std::string& connection) {
  constexpr auto kKeywords =
      std::to_array<std::string_view>({"service", "host", "hostaddr", "port", "dbname", "user", "options", "sslmode"});
  const std::unique_ptr<PQconninfoOption, decltype(&PQconninfoFree)> options(PQconninfoParse(connection.c_str(), nullptr), PQconninfoFree);
  std::string identity = "postgresql";
  for (const PQconninfoOption* option = options.get(); option != nullptr && option->keyword != nullptr; ++option) {
    if (option->val != nullptr && std::ranges::count(kKeywords, std::string_view(option->keyword)) > 0)
      identity.append(" ").append(option->keyword).append("=").append(option->val);
  }
  return identity;
}

std::string Connection::begin() { return "BEGIN ISOLATION LEVEL READ COMMITTED; " + text_form_statements("SET LOCAL "); }

/// As libpq has it from the string, the environment or a service file.
std::string Connection::setting(std::string_view keyword) const {
  const std::unique_ptr<PQconninfoOption, decltype(&PQconninfoFree)> options(PQconninfo(handle_.get()), PQconninfoFree);
  for (const PQconninfoOption* option = options.get(); option != nullptr && option->keyword != nullptr; ++option) {
    if (option->keyword == keyword) return or_empty(option->val);
  }
  return {};
}

std::vector<Connection::Host> Connection::hosts() const {
  const Host lists{setting("host"), setting("hostaddr"), setting("port")};
  std::vector<Host> all(static_cast<std::size_t>(std::max(std::ranges::count(lists[0], ','), std::ranges::count(lists[1], ','))) + 1);
  for (std::size_t i = 0; i < all.size(); ++i) {
    all[i] = {list_entry(lists[0], i), list_entry(lists[1], i), list_entry(lists[2], i)};
    if (all[i][2].empty()) all[i][2] = kUsualPort;
  }
  return all;
}

/// False when the host that libpq has come to stays silent.
bool Connection::finish_connecting(Duration patience) {
  bool abandoned = false;  // the last step
  for (auto step = PGRES_POLLING_WRITING; step != PGRES_POLLING_OK; step = PQconnectPoll(handle_.get())) {
    title_ = "PostgreSQL at " + or_empty(PQhost(handle_.get())) + ":" + or_empty(PQport(handle_.get()));
    if (PQstatus(handle_.get()) == CONNECTION_BAD) fail_unreachable(abandoned ? "it does not answer" : "");
    abandoned = !await(step == PGRES_POLLING_READING ? POLLIN : POLLOUT, patience);
    if (abandoned && PQstatus(handle_.get()) != CONNECTION_STARTED) return false;
    // An address that never answers then looks like one that refuses, and libpq tries the next, also of the same name.
    if (abandoned) ::shutdown(PQsocket(handle_.get()), SHUT_RDWR);
  }
  return true;
}

void Connection::start(const Server& server, Mode mode, const std::vector<Host>& hosts) {
  require_usable(server.connection);
  Host lists;
  for (const Host& host : hosts) {
    for (std::size_t i = 0; i < lists.size(); ++i) lists[i].append(&host == hosts.data() ? "" : ",").append(host[i]);
  }
  for (std::string& list : lists) {
    if (list.find_first_not_of(',') == std::string::npos) list.clear();  // libpq ignores an empty setting
  }
  const std::string password = server.password.read("the password for PostgreSQL");
  const std::string key_password = server.key_password.read("the password of the client's key for PostgreSQL");
  // The user's string overrides what stands before it. Quoting relies on UTF-8.
  const std::vector<std::pair<const char*, const char*>> settings{{"application_name", "weir"},
                                                                  {"keepalives_idle", "10"},
                                                                  {"keepalives_interval", "5"},
                                                                  {"keepalives_count", "3"},
                                                                  {"dbname", server.connection.c_str()},
                                                                  {"host", lists[0].c_str()},
                                                                  {"hostaddr", lists[1].c_str()},
                                                                  {"port", lists[2].c_str()},
                                                                  {"password", password.c_str()},
                                                                  {"sslpassword", key_password.c_str()},
                                                                  {"client_encoding", "UTF8"},
                                                                  {"replication", mode == Mode::Replication ? "database" : ""},
                                                                  {nullptr, nullptr}};
  std::vector<const char*> names;
  std::vector<const char*> values;
  for (const auto& [name, value] : settings) {
    names.push_back(name);
    values.push_back(value);
  }
  handle_.reset(PQconnectStartParams(names.data(), values.data(), 1));
  if (!handle_) throw std::bad_alloc();
  const auto ignore = [](void*, const char*) {};
  PQsetNoticeProcessor(handle_.get(), ignore, nullptr);
}

/// False when the time is up.
bool Connection::await(short events, std::optional<Duration> patience) {
  std::array<pollfd, 2> watched{{{PQsocket(handle_.get()), events, 0}, {stop_.descriptor(), POLLIN, 0}}};
  if (watched[0].fd < 0) fail_unreachable();
  while (poll(watched.data(), watched.size(), patience ? static_cast<int>(patience->count()) : -1) < 0 && errno == EINTR) {}
  if (watched[1].revents != 0) fail_unreachable("the task is stopping");
  return watched[0].revents != 0;
}

void Connection::exchange(short events) {
  while (!await(events, silence_)) {
    if (!is_at_work_ || !is_at_work_()) fail_unreachable("it does not answer");
  }
  if (PQconsumeInput(handle_.get()) == 0) fail_unreachable();
}

void Connection::flush() {
  while (const int unsent = PQflush(handle_.get())) {
    if (unsent < 0) fail_unreachable();
    exchange(POLLIN | POLLOUT);
  }
}

void Connection::take_results(const std::function<void(Tuple)>& take) {
  flush();
  while (true) {
    while (PQisBusy(handle_.get()) != 0) exchange(POLLIN);
    const std::unique_ptr<pg_result, Release> result(PQgetResult(handle_.get()));
    if (!result) return;
    const ExecStatusType status = PQresultStatus(result.get());
    if (status == PGRES_FATAL_ERROR || status == PGRES_BAD_RESPONSE) fail(*result);
    if (status == PGRES_COPY_IN || status == PGRES_COPY_OUT || status == PGRES_COPY_BOTH) return;
    for (int row = 0; take && row < PQntuples(result.get()); ++row) take(tuple_of(result.get(), row));
  }
}

int Connection::process() const { return PQbackendPID(handle_.get()); }

void Connection::expect_answers_within(Duration time, std::function<bool()> is_at_work) {
  silence_ = time;
  is_at_work_ = std::move(is_at_work);
}

std::vector<Tuple> Connection::run(const std::string& sql) {
  ask(sql);
  return answer();
}

void Connection::ask(const std::string& sql) {
  if (PQsendQuery(handle_.get(), sql.c_str()) == 0) fail_unreachable();
  flush();
}

bool Connection::answers_within(Duration patience) {
  while (PQisBusy(handle_.get()) != 0) {
    if (!await(POLLIN, patience)) return false;
    if (PQconsumeInput(handle_.get()) == 0) fail_unreachable();
  }
  return true;
}

std::vector<Tuple> Connection::answer() {
  std::vector<Tuple> rows;
  take_results([&](Tuple row) { rows.push_back(std::move(row)); });
  return rows;
}

void Connection::each_row(const std::string& sql, const std::function<void(Tuple)>& take) {
  if (PQsendQuery(handle_.get(), sql.c_str()) == 0) fail_unreachable();
  PQsetSingleRowMode(handle_.get());
  take_results(take);
}

std::string Connection::find_table(const std::string& table) {
  if (table.empty()) throw PermanentFailure("PostgreSQL: no table is named; set .table");
  const auto number = value("SELECT to_regclass(" + quote_text(quote_table(table)) + ")::oid");
  if (!number) throw PermanentFailure(title_ + " has no table '" + table + "'; create it or correct its name");
  return *number;
}

void Connection::copy_in(const std::string& sql, std::string_view rows) {
  run(sql);
  for (std::size_t at = 0; at < rows.size(); at += kCopyBytes) send(rows.substr(at, kCopyBytes));
  if (PQputCopyEnd(handle_.get(), nullptr) != 1) fail_unreachable();
  take_results({});
}

void Connection::send(std::string_view message) {
  if (PQputCopyData(handle_.get(), message.data(), static_cast<int>(message.size())) != 1) fail_unreachable();
  flush();
}

std::optional<std::string> Connection::receive(Duration patience) {
  while (true) {
    char* bytes = nullptr;
    const int size = PQgetCopyData(handle_.get(), &bytes, 1);
    const std::unique_ptr<char, decltype(&PQfreemem)> owned(bytes, PQfreemem);
    if (size > 0) return std::string(bytes, static_cast<std::size_t>(size));
    if (size == -1) take_results({});
    if (size < 0) fail_unreachable("it closed the replication stream");
    if (!await(POLLIN, patience)) return std::nullopt;
    if (PQconsumeInput(handle_.get()) == 0) fail_unreachable();
  }
}

void Connection::fail(const pg_result& result) const {
  const char* state = PQresultErrorField(&result, PG_DIAG_SQLSTATE);
  if (state == nullptr) fail_unreachable();
  const std::string message = or_empty(PQresultErrorField(&result, PG_DIAG_MESSAGE_PRIMARY));
  std::string text = title_ + ": " + message;
  if (const char* detail = PQresultErrorField(&result, PG_DIAG_MESSAGE_DETAIL)) text.append(": ").append(detail);
  std::ranges::replace(text, '\n', ' ');
  if (state == std::string_view("55P03")) throw databases::LockTimeout(text);
  // The next try would need as much room. The SQLSTATE is also that of a server without a free slot.
  if (may_pass(state) && text.find("temp_file_limit") == std::string::npos) throw Failure(text);
  if (is_dropped_during_lookup(state, message)) throw Failure(text);
  const auto field = [&](int code) { return or_empty(PQresultErrorField(&result, code)); };
  throw ServerRefusal(text, {state, field(PG_DIAG_CONTEXT), field(PG_DIAG_SOURCE_FUNCTION), field(PG_DIAG_SCHEMA_NAME),
                             field(PG_DIAG_TABLE_NAME), field(PG_DIAG_COLUMN_NAME), field(PG_DIAG_CONSTRAINT_NAME)});
}

/// Without a reason it gives libpq's, less the address and the advice around it.
void Connection::fail_unreachable(const std::string& reason) const {
  std::string text = reason.empty() ? PQerrorMessage(handle_.get()) : reason;
  text.resize(std::min(text.size(), text.find('\n')));
  for (const std::string_view before : {" failed: ", "FATAL:  "}) {
    if (const auto at = text.find(before); at != std::string::npos) text.erase(0, at + before.size());
  }
  text.insert(0, "cannot reach " + title_ + ": ");
  // libpq gives no SQLSTATE for a failed connection. The server reports its version only after a successful login.
  if (reason.empty() && PQconnectionUsedPassword(handle_.get()) != 0 && PQparameterStatus(handle_.get(), "server_version") == nullptr)
    throw LoginRejected(text);
  throw Failure(text);
}

}  // namespace weir::postgres
