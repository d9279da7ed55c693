#include <weir/mysql/connection.hpp>

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <csignal>
#include <filesystem>
#include <utility>

#include <dlfcn.h>
#include <fcntl.h>
#include <mysql.h>
#include <mysqld_error.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

#include <weir/base/ignored_signal.hpp>
#include <weir/connectors/lock_timeout.hpp>
#include <weir/connectors/value_texts.hpp>
#include <weir/mysql/tls.hpp>

namespace weir::mysql {
namespace {

constexpr Duration kConnectTimeout{8'000};  // a wrong address is reported within ten seconds
constexpr Duration kMinHostTimeout{2'000};
constexpr std::uint16_t kDefaultPort = 3306;

// Under backpressure a client may not read or write for a long time, so the timeouts have their maximum.
constexpr std::string_view kSessionSettings =
    "SET NAMES utf8mb4, time_zone = '+00:00', autocommit = 1, net_write_timeout = 31536000, sql_select_limit = 18446744073709551615, "
    "sql_mode = 'STRICT_ALL_TABLES,NO_AUTO_VALUE_ON_ZERO,NO_ENGINE_SUBSTITUTION', wait_timeout = 2147483; "
    "SELECT @@max_allowed_packet - 32";  // less the headers

constexpr auto kTransientErrors = std::to_array<unsigned>({
    3,    1021, 1026, 1030, 1114, 1180, 1598,        // a full or failing disk
    1037, 1040, 1041, 1135, 1203, 1226, 1637,        // no memory, or too many connections or transactions
    1047, 1053, 1317, 1927, 3169, 4031,              // starting, shutting down, killed, or idle for too long (MySQL)
    1152, 1154, 1156, 1158, 1159, 1160, 1161, 1184,  // network errors
    1020, 1412, 3058, 3100, 3101, 3572,              // conflicts with other transactions
    1290, 1792, 1836,                                // read-only
});

// The wait callback of libmariadb has no parameter for its caller.
thread_local Connection* calling_connection = nullptr;

/// The library would ignore SIGPIPE in the whole process, and `weir sql | head` would not end. Connections block it in their threads.
bool initialize_library() {
  const IgnoredSignal restored_afterwards(SIGPIPE);
  return mysql_server_init(0, nullptr, nullptr) == 0;
}

void configure_socket(int socket) {
  ::fcntl(socket, F_SETFL, ::fcntl(socket, F_GETFL) | O_NONBLOCK);  // or TLS would block without calling on_wait()
  ::fcntl(socket, F_SETFD, FD_CLOEXEC);
  const auto set = [&](int level, int option, int value) { ::setsockopt(socket, level, option, &value, sizeof value); };
  set(SOL_SOCKET, SO_KEEPALIVE, 1);
  set(IPPROTO_TCP, TCP_KEEPIDLE, 10);
  set(IPPROTO_TCP, TCP_KEEPINTVL, 5);
  set(IPPROTO_TCP, TCP_KEEPCNT, 3);
}

TcpAddress parse_host(std::string_view text) {
  const bool bracketed = text.starts_with('[');
  const bool has_port = bracketed ? !text.ends_with(']') : std::ranges::count(text, ':') == 1;
  std::string_view host = has_port ? text.substr(0, text.rfind(':')) : text;
  std::uint16_t port = has_port ? 0 : kDefaultPort;
  const char* const end = text.data() + text.size();
  if (host.size() < text.size() && std::from_chars(text.data() + host.size() + 1, end, port).ptr != end) port = 0;
  if (bracketed && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  // The text is not shown, because it may contain a password. libmariadb would read options from a host with = or ;.
  if (host.empty() || port == 0 || host.find_first_of("[]@/=;() ") != std::string_view::npos)
    throw PermanentFailure("MySQL: the hosts must be like 'db', 'db:3306' or 'db1:3306,db2:3306'");
  return {std::string(host), port};
}

/// A libmariadb that deploy/release has bundled must load the authentication plugins beside it, and not those of the system.
void use_bundled_plugins(MYSQL& handle) {
  Dl_info library{};
  if (dladdr(mysql_get_client_info(), &library) == 0) return;
  const auto folder = std::filesystem::path(library.dli_fname).replace_filename("mariadb-plugins");
  if (std::error_code ignored; std::filesystem::exists(folder, ignored)) mysql_optionsv(&handle, MYSQL_PLUGIN_DIR, folder.c_str());
}

}  // namespace

std::vector<TcpAddress> parse_hosts(std::string_view hosts) {
  std::vector<TcpAddress> parsed;
  for (std::size_t at = 0; at <= hosts.size();) {
    const std::size_t end = std::min(hosts.find(',', at), hosts.size());
    parsed.push_back(parse_host(without_blanks(hosts.substr(at, end - at))));
    at = end + 1;
  }
  return parsed;
}

void Connection::Close::operator()(MYSQL* handle) const {
  calling_connection = nullptr;  // closing never waits
  block_broken_pipes();
  mysql_close(handle);
}

Connection::Connection(const MySqlServer& server, const StopSignal& stop, Access access)
    : stop_(stop), requires_tls_(server.tls.mode >= MySqlTls::Mode::Required) {
  static const bool initialized = initialize_library();
  if (!initialized) throw PermanentFailure("MySQL: libmariadb cannot be initialized");
  block_broken_pipes();
  const std::vector<TcpAddress> hosts = parse_hosts(server.hosts);
  timeout_ = server.connect_timeout > Duration(0) ? server.connect_timeout : std::max(kMinHostTimeout, kConnectTimeout / std::ssize(hosts));
  std::string failures;
  for (const TcpAddress& host : hosts) {
    try {
      connect(server, host);
      if (access == Access::Write && hosts.size() > 1 && value("SELECT CONCAT(@@read_only) IN ('0', 'OFF')") != "1")
        throw Failure(title_ + " is read-only");
      timeout_.reset();
      return;
    } catch (const PermanentFailure&) {
      throw;
    } catch (const Failure& failure) {
      failures.append(failures.empty() ? "" : "; ").append(failure.what());
    }
  }
  throw Failure(failures);
}

Connection::~Connection() = default;

void Connection::connect(const MySqlServer& server, const TcpAddress& host) {
  title_ = "MySQL at " + to_text(host);
  handle_.reset(mysql_init(nullptr));
  if (!handle_) throw std::bad_alloc();
  const auto set = [&](mysql_option option, unsigned value) { mysql_optionsv(handle(), option, &value); };
  set(MYSQL_OPT_PROTOCOL, MYSQL_PROTOCOL_TCP);  // also for "localhost"
  set(MYSQL_OPT_LOCAL_INFILE, 0);               // or a server could ask for any file of this machine
  set(MYSQL_OPT_CONNECT_TIMEOUT, 1);            // seconds that a TLS handshake may block before it calls on_wait()
  mysql_optionsv(handle(), MARIADB_OPT_IO_WAIT, &on_wait);
  mysql_optionsv(handle(), MYSQL_SET_CHARSET_NAME, "utf8mb4");
  mysql_optionsv(handle(), MYSQL_OPT_CONNECT_ATTR_ADD, "program_name", "weir");
  std::string plugins = "mysql_native_password,caching_sha2_password,sha256_password,client_ed25519,parsec";
  if (server.tls.mode >= MySqlTls::Mode::VerifyCa) plugins += ",mysql_clear_password";
  mysql_optionsv(handle(), MARIADB_OPT_RESTRICTED_AUTH, plugins.c_str());
  use_bundled_plugins(*handle_);
  configure_tls(*handle_, server.tls);

  const std::string password = server.password.read("the password for MySQL");
  const char* database = server.database.empty() ? nullptr : server.database.c_str();
  if (mysql_real_connect(handle(), host.host.c_str(), server.user.c_str(), password.c_str(), database, host.port, nullptr,
                         CLIENT_MULTI_STATEMENTS) == nullptr) {
    if (interruption_) fail();
    fail_unreachable(mysql_error(handle()));
  }
  interruption_ = nullptr;  // from another address of the same host
  if (const auto violation = tls_violation(*handle_, server.tls.mode)) fail_unreachable(*violation);
  configure_socket(mysql_get_socket(handle()));
  if (!server.session_variables.empty()) run("SET " + server.session_variables);
  max_statement_bytes_ = std::stoull(value(kSessionSettings).value_or("0"));
}

MYSQL* Connection::handle() {
  calling_connection = this;
  return handle_.get();
}

/// Returns 1 when the socket is ready. Exceptions must not pass through the library, so fail() throws them afterwards.
int Connection::on_wait(int socket, char is_read, int /*timeout_ms*/) {
  Connection* const self = calling_connection;
  if (self == nullptr) return -1;
  self->interruption_ = nullptr;
  try {
    self->wait(socket, is_read != 0 && !tls_wants_write(*self->handle_) ? POLLIN : POLLOUT);
  } catch (...) {
    self->interruption_ = std::current_exception();
  }
  calling_connection = self;  // keep_waiting_ may have used another connection
  return self->interruption_ ? -1 : 1;
}

void Connection::wait(int socket, short events) {
  const bool connecting = handle_->net.pvio == nullptr;
  while (!is_ready(socket, connecting ? short{POLLIN} : events, timeout_)) {
    if (!keep_waiting_ || !keep_waiting_()) fail_unreachable("it does not answer");
  }
  if (!connecting) return;
  int error = 0;
  socklen_t size = sizeof error;
  ::getsockopt(socket, SOL_SOCKET, SO_ERROR, &error, &size);
  if (error != 0) fail_unreachable(std::generic_category().message(error));
  if (requires_tls_ && greeting_lacks_tls(socket)) fail_unreachable("it does not offer TLS, which the TLS mode requires");
}

bool Connection::is_ready(int socket, short events, std::optional<Duration> timeout) {
  std::array<pollfd, 2> watched{{{socket, events, 0}, {stop_.descriptor(), POLLIN, 0}}};
  const int timeout_ms = timeout ? static_cast<int>(std::clamp<std::int64_t>(timeout->count(), 0, INT32_MAX)) : -1;
  while (::poll(watched.data(), watched.size(), timeout_ms) < 0 && errno == EINTR) {}
  if (watched[1].revents != 0) fail_unreachable("the task is stopping");
  return watched[0].revents != 0;
}

bool Connection::is_mariadb() const { return mariadb_connection(handle_.get()) != 0; }
unsigned long Connection::version() const { return mysql_get_server_version(handle_.get()); }
void Connection::expect_answers_within(std::optional<Duration> time, std::function<bool()> keep_waiting) {
  timeout_ = time;
  keep_waiting_ = std::move(keep_waiting);
}

std::vector<Tuple> Connection::run(std::string_view sql) {
  std::vector<Tuple> rows;
  each_row(sql, [&](const RowView& row) {
    Tuple& tuple = rows.emplace_back();
    for (std::size_t column = 0; column < row.size(); ++column) tuple.emplace_back(row[column]);
  });
  return rows;
}

void Connection::each_row(std::string_view sql, const std::function<void(const RowView&)>& take) {
  int status = mysql_real_query(handle(), sql.data(), sql.size());
  while (status == 0) {
    if (mysql_field_count(handle()) > 0) read_result(take);
    if (mysql_more_results(handle()) == 0) return;
    status = mysql_next_result(handle());
  }
  fail();
}

void Connection::read_result(const std::function<void(const RowView&)>& take) {
  const auto release = [this](MYSQL_RES* result) {
    if (mysql_eof(result) == 0) {  // the library would read all remaining rows
      ::shutdown(mysql_get_socket(handle()), SHUT_RDWR);
      result->handle = nullptr;
    }
    mysql_free_result(result);
  };
  const std::unique_ptr<MYSQL_RES, decltype(release)> result(mysql_use_result(handle()), release);
  if (!result) fail();
  while (char* const* values = mysql_fetch_row(result.get())) {
    take({{values, result->field_count}, result->lengths, result->fields});
    calling_connection = this;  // `take` may have used another connection
  }
  if (mysql_errno(handle()) != 0) fail();
}

void Connection::send_command(std::uint8_t command, std::string_view payload) {
  const char* bytes = payload.empty() ? "" : payload.data();
  if (handle_->methods->db_command(handle(), static_cast<enum_server_command>(command), bytes, payload.size(), 1, nullptr) != 0) fail();
}

std::string_view Connection::read_packet() {
  const unsigned long size = mysql_net_read_packet(handle());
  if (static_cast<std::uint32_t>(size) == UINT32_MAX) fail();
  return {reinterpret_cast<const char*>(handle_->net.read_pos), size};
}

bool Connection::has_input(Duration timeout) {
  return has_buffered_input(*handle_) || is_ready(mysql_get_socket(handle()), POLLIN, timeout);
}

void Connection::fail() {
  if (interruption_) std::rethrow_exception(std::exchange(interruption_, nullptr));
  const unsigned code = mysql_errno(handle());
  std::string text = mysql_error(handle());
  std::ranges::replace(text, '\n', ' ');
  if (code == 0 || code / 1000 == 2 || code / 1000 == 5) fail_unreachable(text);  // the ranges of the client library
  if (code == ER_LOCK_WAIT_TIMEOUT) throw databases::LockTimeout(title_ + ": " + text);
  if (code == ER_LOCK_DEADLOCK) throw Deadlock(title_ + ": " + text);
  if (std::ranges::find(kTransientErrors, code) != kTransientErrors.end()) throw Failure(title_ + ": " + text);
  throw ServerError(title_ + ": " + text, code, mysql_sqlstate(handle()));
}

void Connection::fail_unreachable(const std::string& reason) const { throw Failure("cannot reach " + title_ + ": " + reason); }

}  // namespace weir::mysql
