// Connections between simulated processes, as actors/net provides them. Messages arrive in order. While a direction is cut they wait, as
// TCP would retransmit them. Each end closes the connection after five seconds without a sign of life from the other.
#pragma once

#include <array>
#include <set>
#include <vector>

#include <weir/coordination/membership.hpp>

#include "machine.hpp"

namespace weir::testing::cluster {

class Network;

class Connection {
 public:
  Connection(Network& network, Process& one, Process& other);

  /// Runs `arrival` in the other process.
  void send(const Process& from, Action arrival);
  void on_closed(const Process& at, Action closed) { ends_[side_of(at)].closed = std::move(closed); }

 private:
  friend class Network;
  struct End {
    Process* process = nullptr;
    ProcessingTime heard;
    ProcessingTime last_arrival = {};  // of the messages from this end
    std::vector<Action> unsent = {};
    Action closed = {};
    bool open = true;
  };

  std::size_t side_of(const Process& process) const { return ends_[0].process == &process ? 0 : 1; }
  bool passes(std::size_t from) const;
  void transmit(std::size_t from, Action arrival);
  void close(std::size_t side);
  void watch(std::size_t side);

  Network& network_;
  std::array<End, 2> ends_;
};

class Network {
 public:
  static constexpr Duration kSilence{5000};

  explicit Network(SimulatedTime& time) : time_(time) { watch(); }

  /// Cuts of the same direction nest.
  void cut(ClusterNodeId from, ClusterNodeId to) { cuts_.emplace(from, to); }
  void mend(ClusterNodeId from, ClusterNodeId to) { cuts_.erase(cuts_.find({from, to})); }
  bool passes(ClusterNodeId from, ClusterNodeId to) const { return cuts_.empty() || !cuts_.contains({from, to}); }
  /// Closes all connections between two machines at both ends.
  void reset(ClusterNodeId one, ClusterNodeId other);
  /// Closes the connections of a process that has ended, as its kernel does.
  void close_all(const Process& process);

  struct Call {
    ClusterNodeId to = 0;
    std::function<Process*()> listener;                    // returns null if no process listens
    std::function<void(std::optional<CallFailure>)> then;  // on success, it may open a connection
  };
  void connect(Process& from, Call call);
  Connection& open(Process& one, Process& other) { return *connections_.emplace_back(&owned_.emplace_back(*this, one, other)); }

 private:
  friend class Connection;
  void try_call(Process& from, const Call& call, ProcessingTime deadline);
  void watch();

  SimulatedTime& time_;
  std::multiset<std::pair<ClusterNodeId, ClusterNodeId>> cuts_;
  std::deque<Connection> owned_;
  std::vector<Connection*> connections_;  // that are open at one end or both
};

}  // namespace weir::testing::cluster
