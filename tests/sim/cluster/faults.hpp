// The faults that a run injects. Each lasts until it is healed, and they may overlap.
#pragma once

#include "world.hpp"

namespace weir::testing::cluster {

using Nodes = std::set<ClusterNodeId>;

struct Fault {
  enum class Kind : std::uint8_t {
    Isolation,
    NoInbound,
    NoOutbound,
    Partition,         // a group of nodes, such as a zone, from all others
    PartialPartition,  // a node or a group from some of the others
    CutLink,
    OneWayLink,
    ResetLink,
    Crash,
    PowerLoss,  // a crash that closes no connection
    PausedMachine,
    PausedDaemon,
    PausedWorkers,
    ClockStep,
    SlowDisk,
    HungDisk,
    FullDisk,
    SlowDisks,  // on all nodes
    Election,
  };
  static constexpr std::size_t kKinds = static_cast<std::size_t>(Kind::Election) + 1;

  Kind kind = Kind::Isolation;
  Nodes nodes;  // those that it may harm; for a link, its two ends
  std::string text;
  Nodes far_side = {};  // of a partial partition
  std::vector<Action> remedies = {};

  bool is_of_link() const { return kind >= Kind::CutLink && kind <= Kind::ResetLink; }
};

/// Draws the fault's victims, of which the leader is the most likely.
Fault inject(World& world, Fault::Kind kind);
void heal(World& world, const Fault& fault);

}  // namespace weir::testing::cluster
