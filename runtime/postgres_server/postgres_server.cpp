#include <weir/shell/postgres_server.hpp>

#include <algorithm>
#include <csignal>
#include <utility>

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/crypto.h>
#include <openssl/rand.h>
#include <poll.h>
#include <sys/socket.h>

#include <weir/actors/tcp_socket.hpp>
#include <weir/base/exception_text.hpp>
#include <weir/shell/postgres_error.hpp>
#include <weir/shell/postgres_session.hpp>

namespace weir::shell {
namespace {

constexpr std::size_t kMostSessions = 64;
constexpr std::ptrdiff_t kMostStartups = 64;  // connections that have not authenticated yet; beyond this the oldest is closed
constexpr std::chrono::seconds kStartupTimeout{10};
constexpr std::size_t kLongestStartupMessage = 10'000;  // bytes, as in PostgreSQL
constexpr int kReapEveryMs = 200;

// The codes with which a startup message can begin.
constexpr std::int64_t kProtocolThree = 3 << 16;
constexpr std::int64_t kAsksToCancel = 80'877'102;
constexpr std::int64_t kAsksForTls = 80'877'103;
constexpr std::int64_t kAsksForGss = 80'877'104;

void reject(PostgresChannel& channel, SqlState state, const std::string& why) try {
  send_error(channel, {"FATAL", state, why});
  channel.flush();
} catch (const ConnectionOver&) {  // NOLINT(bugprone-empty-catch): nobody is left to tell
}

/// Returns a cancellation key. Clients read it as a positive process id followed by a secret.
std::string new_session_key() {
  std::string key(8, '\0');
  if (RAND_bytes(reinterpret_cast<unsigned char*>(key.data()), static_cast<int>(key.size())) != 1)
    throw Failure("cannot generate random bytes");
  key[0] &= 0x7f;
  return key;
}

/// Tells a client that asks for a later minor version or for protocol extensions to use version 3.0 without them.
void negotiate_protocol(PostgresChannel& channel, const std::string& startup) {
  PostgresFields fields(startup);
  const std::int64_t version = fields.number(4);
  if (version >> 16 != 3) throw PostgresFailure("0A000", "Weir supports only version 3 of the PostgreSQL protocol");
  std::string extensions;
  for (std::string name = fields.text(); !name.empty(); name = fields.text()) {
    if (name.starts_with("_pq_.")) extensions += terminated(name);
    fields.text();
  }
  if (version != kProtocolThree || !extensions.empty())
    channel.send('v', big_endian(kProtocolThree, 4) + big_endian(std::ranges::count(extensions, '\0'), 4) + extensions);
}

}  // namespace

PostgresServer::PostgresServer(const NodeOptions& options, AccessToken token, QueryRunner& runner, CatalogStatements& catalog)
    : token_(std::move(token)),
      runner_(runner),
      catalog_(catalog),
      dialect_(options.postgres_dialect),
      listener_(listening_socket(options.postgres.value_or(Address())).or_throw()) {
  if (options.tls.given()) {
    using Clients = TlsContextOptions::Clients;
    const TlsContextOptions files{options.tls.certificate, options.tls.key, options.tls.ca,
                                  token_.empty() ? Clients::WithCertificate : Clients::Any};
    tls_ = TlsIdentity::open(files, [](const std::string&) {}).or_throw();  // the cluster port already logs warnings about the same files
  }
  acceptor_ = std::jthread([this] { accept_clients(); });
}

PostgresServer::~PostgresServer() {
  stopping_ = true;
  acceptor_.join();
  for (const Client& client : clients_) ::shutdown(client.socket.get(), SHUT_RDWR);
  for (Client& client : clients_) client.thread = {};  // joins all threads first, since they may access the list
}

void PostgresServer::accept_clients() {
  sigset_t broken_pipe;
  sigemptyset(&broken_pipe);
  sigaddset(&broken_pipe, SIGPIPE);
  ::pthread_sigmask(SIG_BLOCK, &broken_pipe, nullptr);  // OpenSSL would raise it; the client threads inherit the mask
  const auto is_starting = [](const Client& client) { return client.stage == Stage::Startup; };
  while (!stopping_) {
    pollfd watched{listener_.get(), POLLIN, 0};
    const bool has_client = ::poll(&watched, 1, kReapEveryMs) > 0;
    const std::lock_guard lock(clients_mutex_);
    clients_.remove_if([](const Client& client) { return client.stage == Stage::Over; });
    for (const Client& client : clients_) {
      if (client.stage == Stage::Admitted && client.principal.is_revoked()) ::shutdown(client.socket.get(), SHUT_RDWR);
    }
    if (!has_client) continue;
    const int socket = ::accept4(listener_.get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC);
    if (socket < 0) {
      ::poll(nullptr, 0, kReapEveryMs);  // backs off, since the process may be out of file descriptors
      continue;
    }
    const int on = 1;
    ::setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    ::setsockopt(socket, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on);
    const auto oldest = std::ranges::find_if(clients_, is_starting);
    if (std::ranges::count_if(clients_, is_starting) >= kMostStartups) ::shutdown(oldest->socket.get(), SHUT_RDWR);
    Client& client = clients_.emplace_back();
    client.socket = Descriptor(socket);
    try {
      client.thread = std::jthread([this, &client] { serve(client); });
    } catch (const std::system_error&) {
      client.stage = Stage::Over;
    }
  }
}

/// Serves one connection. This is its only catch site.
void PostgresServer::serve(Client& client) {
  PostgresChannel channel(client.socket.get());
  try {
    channel.read_until(std::chrono::steady_clock::now() + kStartupTimeout);
    const std::string startup = read_startup(channel);
    if (PostgresFields(startup).number(4) == kAsksToCancel) {
      cancel(std::string_view(startup).substr(4));
    } else {
      client.principal = admit(channel, startup);
      client.key = new_session_key();
      client.stage = Stage::Admitted;
      if (++sessions_ > kMostSessions)
        throw PostgresFailure("53300", "too many connections: the node already has " + std::to_string(kMostSessions) + " sessions");
      const StartupSettings settings = startup_settings(startup, default_settings(client));
      channel.read_until(std::nullopt);
      channel.start_reading_ahead();
      channel.send('R', big_endian(0, 4));
      channel.send('K', client.key);
      run_postgres_session({channel, client.principal, client.cancelled, runner_, catalog_}, settings);
    }
  } catch (const PostgresFailure& failure) {
    reject(channel, failure.state(), failure.what());
  } catch (...) {
    reject(channel, {"08000"}, current_exception_text());
  }
  if (client.stage == Stage::Admitted) --sessions_;
  ::shutdown(client.socket.get(), SHUT_RDWR);
  client.stage = Stage::Over;
}

/// A client may first ask for GSSAPI, and then for TLS.
std::string PostgresServer::read_startup(PostgresChannel& channel) {
  std::string body = channel.read_body(kLongestStartupMessage);
  for (const std::int64_t request : {kAsksForGss, kAsksForTls}) {
    if (PostgresFields(body).number(4) != request) continue;
    const bool agrees = request == kAsksForTls && tls_;
    channel.send_byte(agrees ? 'S' : 'N');
    channel.flush();
    if (agrees) {
      const std::lock_guard lock(tls_mutex_);
      channel.begin_tls(tls_->now().get());
    }
    body = channel.read_body(kLongestStartupMessage);
  }
  return body;
}

void PostgresServer::cancel(std::string_view key) {
  const std::lock_guard lock(clients_mutex_);
  for (Client& client : clients_) {
    if (client.stage != Stage::Admitted || key.size() != client.key.size()) continue;
    if (CRYPTO_memcmp(key.data(), client.key.data(), key.size()) == 0) client.cancelled = true;
  }
}

Principal PostgresServer::admit(PostgresChannel& channel, const std::string& startup) {
  negotiate_protocol(channel, startup);
  if (tls_ && !channel.has_tls()) throw PostgresFailure("28000", "this node requires TLS; connect with sslmode=verify-full");
  std::string password;
  if (!token_.empty()) {
    channel.send('R', big_endian(3, 4));  // requests a cleartext password
    channel.flush();
    if (channel.read(1) != "p") throw ConnectionOver("the client has sent no password");
    password = PostgresFields(channel.read_body(kLongestStartupMessage)).text();
  }
  if (std::optional<Principal> principal = token_.authenticate("Bearer " + password)) return std::move(*principal);
  token_.log_refusal(channel.socket(), "a PostgreSQL login with a wrong password");
  throw PostgresFailure("28P01", "password authentication failed: the password must be the node's token or a named token");
}

SessionSettings PostgresServer::default_settings(const Client& client) const {
  SessionSettings settings{{{"session_authorization", client.principal.name},
                            {"is_superuser", client.principal.is_admin() ? "on" : "off"},
                            {"weir.session_id", std::to_string(PostgresFields(client.key).number(4))}}};
  if (dialect_ != "auto") settings.assign("weir.dialect", dialect_);
  else settings.assign("weir.dialect", catalog_.is_founded_since_0_18() ? "postgres" : "legacy");
  return settings;
}

}  // namespace weir::shell
