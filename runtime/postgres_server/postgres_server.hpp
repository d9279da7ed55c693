// The PostgreSQL port of `weir node --postgres`. It admits the same clients as the HTTP port: a node with certificates requires TLS, and
// the password must be an access token or, without a token, the client needs a certificate from the cluster's CA. Each connection has its
// own thread. Cancelling a query requires the random key that only its session has received.
#pragma once

#include <atomic>
#include <list>
#include <memory>
#include <mutex>
#include <string>
#include <thread>

#include <weir/actors/tls_identity.hpp>
#include <weir/base/socket_address.hpp>
#include <weir/shell/catalog_statements.hpp>
#include <weir/shell/postgres_channel.hpp>
#include <weir/shell/postgres_settings.hpp>
#include <weir/shell/query_runner.hpp>

namespace weir::shell {

class PostgresServer {
 public:
  /// `options` must name the address to listen on. `runner` and `catalog` must outlive the server. Throws Failure.
  PostgresServer(const NodeOptions& options, AccessToken token, QueryRunner& runner, CatalogStatements& catalog);
  ~PostgresServer();
  PostgresServer(const PostgresServer&) = delete;
  PostgresServer& operator=(const PostgresServer&) = delete;

 private:
  enum class Stage : std::uint8_t { Startup, Admitted, Over };
  struct Client {
    Descriptor socket;
    std::atomic<Stage> stage = Stage::Startup;
    std::string key = {};      // the cancellation key, set before the client is admitted
    Principal principal = {};  // likewise
    std::atomic<bool> cancelled = false;
    std::jthread thread = {};
  };

  void accept_clients();
  void serve(Client& client);
  /// Throws PostgresFailure if the client is rejected.
  Principal admit(PostgresChannel& channel, const std::string& startup);
  SessionSettings default_settings(const Client& client) const;
  void cancel(std::string_view key);
  std::string read_startup(PostgresChannel& channel);

  const AccessToken token_;
  QueryRunner& runner_;
  CatalogStatements& catalog_;
  const std::string dialect_;
  std::mutex tls_mutex_;
  std::unique_ptr<TlsIdentity> tls_;  // null without certificates
  Descriptor listener_;
  std::atomic<bool> stopping_ = false;
  std::atomic<std::size_t> sessions_ = 0;
  std::mutex clients_mutex_;   // the accepting thread modifies the list, and others search it for keys
  std::list<Client> clients_;  // the oldest first
  std::jthread acceptor_;
};

}  // namespace weir::shell
