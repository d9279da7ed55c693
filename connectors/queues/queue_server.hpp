// The address and the credentials of a queue's server:
//
//   .server = {.address = "broker:8883", .user = "weir", .password = Secret::environment("MQTT_PASSWORD"), .tls = true}
#pragma once

#include <string>

#include <weir/connectors/secret.hpp>
#include <weir/connectors/tcp_socket.hpp>

namespace weir {

struct QueueServer {
  std::string address = {};  // host:port
  std::string user = {};
  Secret password = {};          // read for each connection
  bool tls = false;              // encrypts, and checks the server's certificate and name
  std::string authorities = {};  // file of the certificates (PEM) that the server's is signed with; empty: those of this system
};

/// How long a server may take to accept a connection, and then to answer its greeting: a wrong address is told within ten seconds.
inline constexpr Duration kGreetingLimit{4'000};
/// How long a server may owe an answer before the connection is taken for dead.
inline constexpr Duration kAnswerLimit{30'000};

/// Throws PermanentFailure, naming `system`, unless the address is a host and a port.
TcpAddress tcp_address(const QueueServer& server, const std::string& system);

}  // namespace weir
