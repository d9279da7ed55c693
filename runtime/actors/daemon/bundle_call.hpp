// A request from a node's HTTP server to the node's actor to fetch a bundle from other nodes.
#pragma once

#include <functional>
#include <string>

namespace weir {

struct BundleCall {
  std::string bundle;          // its hash
  std::function<void()> done;  // called once, on any thread, when the bundle is stored locally or no node has it
  bool everywhere = false;     // fetch nothing, and call `done` only when all connected nodes have the bundle
};

}  // namespace weir
