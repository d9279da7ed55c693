#include "faults.hpp"

#include "daemon.hpp"

namespace weir::testing::cluster {

namespace {

constexpr std::array<const char*, Fault::kKinds> kFaultNames{
    "isolation",      "no inbound traffic", "no outbound traffic", "partition",  "partial partition",
    "cut link",       "one-way link",       "reset link",          "crash",      "power loss",
    "paused machine", "paused daemon",      "paused workers",      "clock step", "slow disk",
    "hung disk",      "full disk",          "slow disks",          "election"};

class Injection {
 public:
  Injection(World& world, Fault::Kind kind)
      : world_(world),
        victim_(draw_node()),
        host_(world.host(victim_)),
        fault_{kind, {victim_}, kFaultNames.at(static_cast<std::size_t>(kind))} {}

  Fault run() {
    if (fault_.is_of_link()) {
      while (peer_ == victim_) peer_ = draw_node();
      fault_.nodes.insert(peer_);
    }
    if (fault_.kind == Fault::Kind::Partition) draw_group();
    if (fault_.kind == Fault::Kind::PartialPartition) draw_sides();
    if (fault_.kind == Fault::Kind::SlowDisks || fault_.kind == Fault::Kind::Election) fault_.nodes.clear();
    if (fault_.is_of_link()) {
      fault_.text += " from node " + std::to_string(victim_) + " to " + std::to_string(peer_);
    } else {
      for (const ClusterNodeId node : fault_.nodes)
        fault_.text += (node == *fault_.nodes.begin() ? " at node " : ", ") + std::to_string(node);
    }
    for (const ClusterNodeId node : fault_.far_side)
      fault_.text += (node == *fault_.far_side.begin() ? " from node " : ", ") + std::to_string(node);
    world_.journal.note("FAULT: ", fault_.text);
    apply();
    return fault_;
  }

 private:
  ClusterNodeId draw_node() { return world_.time.one_in(4) ? world_.last_leader : 1 + world_.time.below(world_.options.nodes); }

  /// The harmed side of a partition is the one without a quorum.
  void draw_group() {
    Nodes rest;
    for (const Host& other : world_.hosts) {
      const bool joins = world_.options.zones == 0 ? world_.time.one_in(4) : other.identity.zone == host_.identity.zone;
      (joins || &other == &host_ ? fault_.nodes : rest).insert(other.machine.id);
    }
    if (world_.has_quorum_without(rest)) fault_.nodes = rest;
  }

  void draw_sides() {
    if (world_.time.one_in(2)) draw_group();
    for (ClusterNodeId node = 1; node <= world_.options.nodes; ++node) {
      if (!fault_.nodes.contains(node) && !world_.time.one_in(3)) fault_.far_side.insert(node);
    }
  }

  void apply() {
    using enum Fault::Kind;
    switch (fault_.kind) {
      case Isolation:
      case NoInbound:
      case NoOutbound:
      case PartialPartition:
      case Partition: return separate();
      case CutLink: cut(peer_, victim_); [[fallthrough]];
      case OneWayLink: return cut(victim_, peer_);
      case ResetLink: return world_.network.reset(victim_, peer_);
      case PowerLoss: separate(); [[fallthrough]];
      case Crash: return crash();
      case PausedMachine:
      case PausedDaemon:
      case PausedWorkers: return pause();
      case ClockStep: return step_clock();
      case SlowDisk: return set_disk(host_.machine, Disk::State::Slow);
      case HungDisk: return set_disk(host_.machine, Disk::State::Hung);
      case FullDisk: return set_disk(host_.machine, Disk::State::Full);
      case SlowDisks:
        for (Host& host : world_.hosts) set_disk(host.machine, Disk::State::Slow);
        return;
      case Election: return elect();
    }
  }

  void cut(ClusterNodeId from, ClusterNodeId to) {
    world_.network.cut(from, to);
    fault_.remedies.emplace_back([&network = world_.network, from, to] { network.mend(from, to); });
  }

  void separate() {
    for (const ClusterNodeId inside : fault_.nodes) {
      for (ClusterNodeId outside = 1; outside <= world_.options.nodes; ++outside) {
        if (fault_.nodes.contains(outside)) continue;
        if (fault_.kind == Fault::Kind::PartialPartition && !fault_.far_side.contains(outside)) continue;
        if (fault_.kind != Fault::Kind::NoInbound) cut(inside, outside);
        if (fault_.kind != Fault::Kind::NoOutbound) cut(outside, inside);
      }
    }
  }

  void crash() {
    world_.crash(victim_);
    fault_.remedies.emplace_back([&world = world_, node = victim_] { world.boot(node); });
  }

  void pause() {
    if (host_.daemon == nullptr) return;
    const auto freeze = [&](Process& process) {
      process.freeze();
      fault_.remedies.emplace_back([&process] { process.thaw(); });
    };
    if (fault_.kind != Fault::Kind::PausedDaemon) {
      for (Worker* worker : host_.daemon->workers().running()) freeze(worker->process());
    }
    if (fault_.kind != Fault::Kind::PausedWorkers) freeze(host_.daemon->process);
  }

  /// The step is never undone, so later incarnations of the node start with it.
  void step_clock() {
    host_.machine.wall_offset += world_.time.between(-3'600'000, 3'600'000);
    fault_.nodes.clear();
  }

  void set_disk(Machine& machine, Disk::State state) {
    for (Disk* disk : {&machine.log_disk, &machine.store_disk, &machine.other_disk}) {
      disk->impair(state);
      fault_.remedies.emplace_back([disk, state] { disk->repair(state); });
    }
  }

  void elect() {
    if (Daemon* leader = world_.leader()) leader->process.run([leader] { leader->coordinator().step_down(); });
  }

  World& world_;
  ClusterNodeId victim_;
  ClusterNodeId peer_ = victim_;
  Host& host_;
  Fault fault_;
};

}  // namespace

Fault inject(World& world, Fault::Kind kind) { return Injection(world, kind).run(); }

void heal(World& world, const Fault& fault) {
  world.journal.note("HEALED: ", fault.text);
  for (const Action& remedy : fault.remedies) remedy();
}

}  // namespace weir::testing::cluster
