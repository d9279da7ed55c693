// A node serves secrets, the catalog and the changes of views to its child processes, which run jobs and previews, on a local socket. Its abstract
// address is derived from the node's process id, so it needs neither a file nor the environment. Both ends check their peer.
//
//   request := 'S' owner 0 name | 'O' owner | 'G' hash | 'K' code | 'V' ...               see runtime/sql/stored/view_feed.hpp
//   reply   := 'S' value | 'O' links | 'G' code | 'K' hash | 'E' why | 'W' why | ...      'E' is permanent, and 'W' may pass
//   frame   := size:32 (request | reply)         little-endian
//
// One thread at a time.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include <weir/base/descriptor.hpp>

namespace weir {

class NodeSocket {
 public:
  /// Connects to the parent process. Returns nullopt if that is not a node.
  static std::optional<NodeSocket> connect();
  /// Throws Failure.
  static Descriptor listen();
  /// Blocks. Returns nullopt for a process of another user, and once the listener is shut down.
  static std::optional<NodeSocket> accept(const Descriptor& listener);

  int descriptor() const { return socket_.get(); }
  /// These throw Failure if the connection is closed. A frame is never empty.
  void send(std::string_view frame);
  std::optional<std::string> receive(std::chrono::milliseconds timeout);

 private:
  explicit NodeSocket(Descriptor socket) : socket_(std::move(socket)) {}
  std::optional<std::string> take_frame();

  Descriptor socket_;
  std::string received_;
};

}  // namespace weir
