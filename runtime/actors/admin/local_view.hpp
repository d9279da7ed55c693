// What a node's actor knows about the cluster. The actor publishes it on every tick, so that status requests wait for neither a leader nor
// the actor. Times are readings of steady_now().
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>

#include <weir/base/clock.hpp>
#include <weir/consensus/log_status.hpp>

namespace weir {

struct LocalView {
  struct Peer {
    std::string name;
    std::uint64_t voter = 0;  // its id in the log, if known
    bool connected = false;
  };

  std::map<std::string, Peer> peers = {};  // by address
  std::string leader = {};                 // its address; empty if none is reachable
  std::optional<ProcessingTime> lease = {};
  bool is_disk_hung = false;
  ProcessingTime published = {};
  ProcessingTime led = {};  // when there last was a leader

  // NodeRuntime adds these.
  LogStatus log = {};
  std::map<std::uint64_t, std::string> voters = {};
};

/// Any thread.
class LocalViewBoard {
 public:
  void publish(LocalView view) {
    const std::lock_guard lock(mutex_);
    view.published = steady_now();
    view.led = view.leader.empty() ? view_.led : view.published;
    view_ = std::move(view);
  }
  LocalView read() const {
    const std::lock_guard lock(mutex_);
    return view_;
  }

 private:
  mutable std::mutex mutex_;
  LocalView view_{.published = steady_now(), .led = steady_now()};
};

}  // namespace weir
