// Blocking calls from an HTTP server thread to the node's actor, for the leader's response, the other nodes' logs, or a bundle. Every call
// ends at its timeout or when the node stops. A call to the leader also ends when its client disconnects.
//
// Thread-safe.
#pragma once

#include <atomic>
#include <chrono>
#include <optional>
#include <string>
#include <variant>

#include <weir/node/http_message.hpp>
#include <weir/node/http_routes_options.hpp>

namespace weir {

struct LeaderRequest {
  std::string method;
  std::string path;
  std::string body = {};
  std::optional<std::chrono::milliseconds> timeout = {};  // absent: the options' answer_timeout
  int socket = -1;                                        // of the client that waits for it
  std::string legacy_body = {};                           // see AdminCall
  std::function<bool()> is_futile = {};                   // ends the wait early
};

class ClusterCalls {
 public:
  /// The options outlive this.
  explicit ClusterCalls(const HttpRoutesOptions& options) : options_(options) {}

  HttpAnswer ask(LeaderRequest request);
  /// Returns the other nodes' logs, or an error response.
  std::variant<GatheredLogs, HttpAnswer> gather(JobId job, const wire::ReadWorkerLogs& wanted);
  /// Fetches a bundle from another node into this node's store. The bundle remains missing after a timeout.
  void fetch(const std::string& bundle);
  /// Waits until all connected nodes have a bundle. Returns false after a timeout.
  bool await_copies(const std::string& bundle);
  /// Ends all current and future waits.
  void stop() { stopping_ = true; }
  /// Whether the node is stopping, or the client has disconnected.
  bool is_abandoned(int socket) const;

 private:
  template <class T, class Send>
  std::optional<T> await(const Send& send, std::chrono::milliseconds timeout, int socket = -1, const std::function<bool()>& is_futile = {});
  HttpAnswer without_answer(std::string why) const;

  const HttpRoutesOptions& options_;
  std::atomic<bool> stopping_ = false;
};

}  // namespace weir
