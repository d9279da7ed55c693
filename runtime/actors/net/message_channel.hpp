// Blocking messages between two processes of a cluster, on an authenticated connection (peer_stream.hpp). A round trip wakes one thread on
// each side, where one through the actor system wakes about five.
//
//   connection := greeting message*        the called side begins with an empty message
//   message    := size:4 bytes             little-endian
//
// One thread at a time. After a failure or a timeout, the channel must not be used again.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include <weir/actors/peer_connection.hpp>

namespace weir {

class MessageChannel {
 public:
  using Clock = std::chrono::steady_clock;

  explicit MessageChannel(PeerConnection connection);

  bool send(std::string_view message, Clock::time_point deadline);
  std::optional<std::string> receive(Clock::time_point deadline);

 private:
  bool wait_for(short events, Clock::time_point deadline) const;

  Descriptor socket_;
  std::unique_ptr<PeerStream> stream_;
};

}  // namespace weir
