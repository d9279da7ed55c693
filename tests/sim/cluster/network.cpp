#include "network.hpp"

#include <algorithm>

namespace weir::testing::cluster {

Connection::Connection(Network& network, Process& one, Process& other)
    : network_(network), ends_{End{&one, network.time_.now()}, End{&other, network.time_.now()}} {}

bool Connection::passes(std::size_t from) const {
  return network_.passes(ends_[from].process->machine().id, ends_[1 - from].process->machine().id);
}

void Connection::send(const Process& from, Action arrival) {
  if (ends_[side_of(from)].open) transmit(side_of(from), std::move(arrival));
}

void Connection::transmit(std::size_t from, Action arrival) {
  End& end = ends_[from];
  if (!end.unsent.empty() || !passes(from)) return end.unsent.push_back(std::move(arrival));
  SimulatedTime& time = network_.time_;
  end.last_arrival = std::max(end.last_arrival, time.now() + time.between(1, time.one_in(100) ? 100 : 5));
  time.at(end.last_arrival, [this, from, arrival = std::move(arrival)]() mutable {
    End& to = ends_[1 - from];
    if (!to.open) return;
    to.heard = network_.time_.now();
    if (arrival) to.process->run(std::move(arrival));
    else close(1 - from);
  });
}

void Connection::close(std::size_t side) {
  End& end = ends_[side];
  if (!std::exchange(end.open, false)) return;
  transmit(side, nullptr);  // the end of the stream
  if (end.closed) end.process->after(Duration(0), std::move(end.closed));
}

void Connection::watch(std::size_t side) {
  End& end = ends_[side];
  const End& other = ends_[1 - side];
  if (!end.unsent.empty() && passes(side)) {
    for (Action& arrival : std::exchange(end.unsent, {})) transmit(side, std::move(arrival));
  }
  const ProcessingTime now = network_.time_.now();
  if (other.open && other.process->runs() && passes(1 - side)) end.heard = now;
  else if (end.process->runs() && now - end.heard >= Network::kSilence) close(side);
}

void Network::watch() {
  for (Connection* connection : connections_) {
    connection->watch(0);
    connection->watch(1);
  }
  std::erase_if(connections_, [](Connection* connection) { return !connection->ends_[0].open && !connection->ends_[1].open; });
  time_.after(kSilence / 8, [this] { watch(); });
}

void Network::reset(ClusterNodeId one, ClusterNodeId other) {
  for (Connection* connection : connections_) {
    const auto& [first, second] = connection->ends_;
    if (std::minmax(first.process->machine().id, second.process->machine().id) != std::minmax(one, other)) continue;
    connection->close(0);
    connection->close(1);
  }
}

void Network::close_all(const Process& process) {
  for (Connection* connection : connections_) {
    const std::size_t side = connection->side_of(process);
    if (connection->ends_[side].process == &process) connection->close(side);
  }
}

void Network::connect(Process& from, Call call) {
  from.after(time_.between(1, 20), [this, &from, call = std::move(call)] { try_call(from, call, time_.now() + kSilence); });
}

void Network::try_call(Process& from, const Call& call, ProcessingTime deadline) {
  const bool reaches = passes(from.machine().id, call.to) && passes(call.to, from.machine().id);
  Process* listener = call.listener();
  if (time_.now() >= deadline) return call.then(CallFailure::Other);
  if (reaches && listener == nullptr) return call.then(CallFailure::Refused);
  if (!reaches || !listener->runs()) return from.after(Duration(1000), [this, &from, call, deadline] { try_call(from, call, deadline); });
  call.then(std::nullopt);
}

}  // namespace weir::testing::cluster
