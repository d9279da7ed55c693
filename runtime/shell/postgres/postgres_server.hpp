// The port of `weir node --postgres`. It lets in whom the HTTP port lets in: a node with certificates speaks only TLS, and wants the token as
// the password or, without a token, a certificate of the cluster's authority. Each connection has a thread. To cancel a
// session's query, it takes the random key that only this session was told.
#pragma once

#include <atomic>
#include <list>
#include <memory>
#include <mutex>
#include <string>
#include <thread>

#include <weir/actors/tls_identity.hpp>
#include <weir/base/socket_address.hpp>
#include <weir/shell/postgres_channel.hpp>
#include <weir/shell/query_runner.hpp>

namespace weir::shell {

class PostgresServer {
 public:
  /// The options name an address. `runner` outlives the server. Throws Failure.
  PostgresServer(const NodeOptions& options, AccessToken token, QueryRunner& runner);
  ~PostgresServer();
  PostgresServer(const PostgresServer&) = delete;
  PostgresServer& operator=(const PostgresServer&) = delete;

 private:
  enum class Stage : std::uint8_t { Greeting, Admitted, Over };
  struct Client {
    Descriptor socket;
    std::atomic<Stage> stage = Stage::Greeting;
    std::string key = {};  // set before it is admitted
    std::atomic<bool> cancelled = false;
    std::jthread thread = {};
  };

  void accept_clients();
  void serve(Client& client);
  bool admit(PostgresChannel& channel, const std::string& startup);
  void cancel(std::string_view key);
  std::string read_startup(PostgresChannel& channel);

  const AccessToken token_;
  QueryRunner& runner_;
  std::mutex tls_mutex_;
  std::unique_ptr<TlsIdentity> tls_;  // null without certificates
  Descriptor listener_;
  std::atomic<bool> stopping_ = false;
  std::atomic<std::size_t> sessions_ = 0;
  std::mutex clients_mutex_;   // the thread that accepts changes the list, and others look for keys in it
  std::list<Client> clients_;  // the oldest first
  std::jthread acceptor_;
};

}  // namespace weir::shell
