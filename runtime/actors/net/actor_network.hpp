// How a process of the cluster is reached and reaches others: by plain connections, on loopback only, or by mutual TLS.
//
// CAF trusts whoever it hears: a stranger's few bytes can make it take 4 GiB, or end it. It waits for who does not answer, and its TLS
// takes the error of one connection for that of another. So connections are opened, greeted and watched here (connection_watch.hpp),
// and CAF gets those whose other side may speak (peer_stream.hpp).
//
// A resource, used from any thread; the actor system outlives it.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include <caf/actor.hpp>
#include <caf/actor_system.hpp>
#include <caf/allowed_unsafe_message_type.hpp>

#include <weir/actors/actor_process_options.hpp>
#include <weir/actors/connection_watch.hpp>
#include <weir/actors/message_channel.hpp>
#include <weir/actors/tls_identity.hpp>
#include <weir/base/address.hpp>
#include <weir/base/result.hpp>
#include <weir/base/serial_thread.hpp>

namespace weir {

namespace message {

/// Who listens at the address; null, and why, when nobody can be reached.
struct Connected {
  std::uint64_t tag;
  caf::actor peer;
  std::string error;
  bool refused = false;  // no process listens at the port
};

}  // namespace message

class ActorNetwork {
 public:
  /// `warn` is told when certificates were replaced by bad ones. Throws Failure when those that are there, or this
  /// user's secret, cannot be used.
  ActorNetwork(caf::actor_system& system, const ActorProcessOptions& options, TlsIdentity::Warn warn);
  ~ActorNetwork() { stop(); }
  ActorNetwork(const ActorNetwork&) = delete;
  ActorNetwork& operator=(const ActorNetwork&) = delete;

  /// Lets other processes reach the actor; port 0 takes a free one. Returns the port.
  Result<std::uint16_t> listen(const caf::actor& actor, const Address& address);
  /// Who listens at HOST:PORT. Blocks, for some seconds at the most.
  Result<caf::actor> connect(const std::string& address);
  /// Sends `asker` a message::Connected with this tag.
  void connect_in_background(caf::actor asker, const std::string& address, std::uint64_t tag);
  /// As listen(), for connections that bypass the actor system. `accepted` must neither block nor throw.
  Result<std::uint16_t> accept_channels(const Address& address, std::function<void(MessageChannel)> accepted);
  /// Connects to such a port. Blocks for at most a few seconds, and returns nullopt if it fails.
  std::optional<MessageChannel> open_channel(const std::string& address);
  /// Nothing is connected any more. May be called again.
  void stop();

 private:
  Result<std::unique_ptr<PeerStream>> open(int socket, PeerStream::Side side);

  caf::actor_system& system_;
  caf::actor broker_;                      // CAF's, which speaks by connections
  std::unique_ptr<TlsIdentity> identity_;  // null: plain. The watch's thread uses it
  ConnectionWatch watch_;
  SerialThread names_;  // looks up addresses of hosts
};

}  // namespace weir

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Connected)
