#include <weir/coordination/placement.hpp>

#include <algorithm>
#include <tuple>

#include <weir/base/error_codes.hpp>
#include <weir/base/hash.hpp>
#include <weir/base/mapped.hpp>
#include <weir/base/text.hpp>
#include <weir/coordination/votes.hpp>

namespace weir {
namespace {

constexpr std::size_t kNodesInMessage = 8;

/// Of slots that are equal otherwise, so many are compared by their hash. All of them would cost the square of a job's slots.
constexpr std::size_t kHashedSlots = 64;

/// Slots in the order in which a node should get them: first those whose state few nodes have.
using RankedSlots = std::set<std::pair<std::size_t, std::uint32_t>>;

/// A node while slots of one job are dealt out.
struct Seat {
  const PlacementNode* node = nullptr;
  std::uint64_t hash = 0;          // with the job
  RankedSlots mine = {};           // slots of the job
  RankedSlots wanted = {};         // and those that are to be here
  RankedSlots held_homeless = {};  // without a node yet, and this one has their state

  std::uint64_t load() const { return node->taken + mine.size() + wanted.size(); }
  bool full() const { return load() >= node->slots; }
};

/// Whether a node with one slot more is relatively less loaded than another: exact, without division.
bool less_loaded(std::uint64_t load, const Seat& one, std::uint64_t other_load, const Seat& other) {
  return load * other.node->slots < other_load * one.node->slots;
}

/// Whether `a` gets the next slot rather than `b`.
bool sooner(const Seat& a, const Seat& b) {
  if (a.full() != b.full()) return b.full();
  if (less_loaded(a.load() + 1, a, b.load() + 1, b)) return true;
  if (less_loaded(b.load() + 1, b, a.load() + 1, a)) return false;
  const auto rank = [](const Seat& seat) { return std::tuple(seat.held_homeless.size(), seat.hash, seat.node->id); };
  return rank(a) > rank(b);
}

class Dealer {
 public:
  Dealer(const PlacementRequest& request, const std::vector<PlacementNode>& nodes) : request_(request) {
    for (const PlacementNode& node : nodes) seats_.push_back({&node, hash_join(request.job, node.id)});
    std::sort(seats_.begin(), seats_.end(), [](const Seat& a, const Seat& b) { return a.node->id < b.node->id; });
  }

  std::vector<ClusterNodeId> deal() {
    keep_former();
    while (!homeless_.empty()) {
      Seat& seat = *std::ranges::min_element(seats_, sooner);
      const Ranked slot = best_of(seat.held_homeless.empty() ? homeless_ : seat.held_homeless, seat);
      move(slot, homeless_, seat.mine);
      for (Seat* holder : holders_of(slot.second)) holder->held_homeless.erase(slot);
    }
    while (even_out()) {}
    std::vector<ClusterNodeId> placed(request_.slots);
    for (const Seat& seat : seats_) {
      for (const Ranked& slot : seat.mine) placed[slot.second] = seat.node->id;
      for (const Ranked& slot : seat.wanted) placed[slot.second] = seat.node->id;
    }
    return placed;
  }

 private:
  using Ranked = RankedSlots::value_type;

  static void move(const Ranked& slot, RankedSlots& from, RankedSlots& to) { to.insert(from.extract(slot)); }

  Ranked ranked(std::uint32_t slot) const { return {slot < request_.holders.size() ? request_.holders[slot].size() : 0, slot}; }

  /// Null for a node that takes no tasks.
  Seat* seat_of(ClusterNodeId node) {
    const auto seat = std::ranges::lower_bound(seats_, node, {}, [](const Seat& one) { return one.node->id; });
    return seat != seats_.end() && seat->node->id == node ? &*seat : nullptr;
  }

  std::vector<Seat*> holders_of(std::uint32_t slot) {
    std::vector<Seat*> seats;
    if (slot >= request_.holders.size()) return seats;
    for (const ClusterNodeId node : request_.holders[slot]) {
      if (Seat* seat = seat_of(node)) seats.push_back(seat);
    }
    return seats;
  }

  /// Whether the slot is where it is wanted.
  bool seat_wanted(std::uint32_t slot) {
    const auto wanted = request_.wanted.find(slot);
    Seat* seat = wanted == request_.wanted.end() ? nullptr : seat_of(wanted->second);
    return seat != nullptr && !seat->full() && seat->wanted.insert(ranked(slot)).second;
  }

  void keep_former() {
    std::vector<std::uint32_t> others;
    for (std::uint32_t slot = 0; slot < request_.slots; ++slot) {
      if (!seat_wanted(slot)) others.push_back(slot);
    }
    for (const std::uint32_t slot : others) {
      Seat* seat = slot < request_.former.size() ? seat_of(request_.former[slot]) : nullptr;
      (seat != nullptr && !seat->full() ? seat->mine : homeless_).insert(ranked(slot));
    }
    for (const Ranked& slot : homeless_) {
      for (Seat* holder : holders_of(slot.second)) holder->held_homeless.insert(slot);
    }
  }

  /// Moves one slot from the node that is relatively most loaded with this job to the one that is least, if it then is still less
  /// loaded than that one is now.
  bool even_out() {
    Seat* to = nullptr;
    for (Seat& seat : seats_) {
      if (!seat.full() && (!to || sooner(seat, *to))) to = &seat;
    }
    Seat* from = nullptr;
    for (Seat& seat : seats_) {
      if (!seat.mine.empty() && (!from || less_loaded(from->load(), *from, seat.load(), seat))) from = &seat;
    }
    if (!to || !from || !less_loaded(to->load() + 1, *to, from->load(), *from)) return false;
    RankedSlots held;
    for (const Ranked& slot : from->mine) {
      if (slot.first > 0 && request_.holders[slot.second].contains(to->node->id)) held.insert(slot);
    }
    move(best_of(held.empty() ? from->mine : held, *to), from->mine, to->mine);
    return true;
  }

  /// Of the slots whose state the fewest nodes have, the one with the highest hash.
  Ranked best_of(const RankedSlots& slots, const Seat& seat) const {
    const auto rank = [&](const Ranked& slot) { return std::pair(hash_join(hash_join(request_.job, slot.second), seat.node->id), slot); };
    auto best = rank(*slots.begin());
    auto slot = slots.begin();
    for (std::size_t seen = 0; seen < kHashedSlots && slot != slots.end() && slot->first == slots.begin()->first; ++seen, ++slot)
      best = std::max(best, rank(*slot));
    return best.second;
  }

  const PlacementRequest& request_;
  std::vector<Seat> seats_;
  RankedSlots homeless_;
};

std::string free_text(const std::vector<PlacementNode>& nodes) {
  std::vector<std::string> texts;
  for (const PlacementNode& node : nodes) {
    if (texts.size() == kNodesInMessage) {
      texts.emplace_back("…");
      break;
    }
    const std::uint32_t free = node.slots - std::min(node.slots, node.taken);
    texts.push_back(node.name + " " + std::to_string(free) + " of " + std::to_string(node.slots));
  }
  return joined(texts, ", ");
}

std::string plural(std::uint64_t count, const std::string& word) { return std::to_string(count) + " " + word + (count == 1 ? "" : "s"); }

/// Returns the other nodes in ring order, beginning after `node`. The nodes of each zone are spaced evenly around the ring.
std::vector<ClusterNodeId> ring_after(JobId job, ClusterNodeId node, const std::set<ClusterNodeId>& alive, const ZoneLabels& zones) {
  std::map<std::string_view, std::vector<std::pair<std::uint64_t, ClusterNodeId>>> by_zone;
  const auto add = [&](ClusterNodeId one) { by_zone[zone_label(zones, one)].emplace_back(hash_join(job, one), one); };
  std::ranges::for_each(alive, add);
  if (!alive.contains(node)) add(node);
  std::vector<std::pair<double, ClusterNodeId>> positions;
  for (auto& [zone, members] : by_zone) {
    std::ranges::sort(members);
    for (std::size_t rank = 0; rank < members.size(); ++rank)
      positions.emplace_back(static_cast<double>(rank) / static_cast<double>(members.size()), members[rank].second);
  }
  std::ranges::stable_sort(positions, {}, [](const auto& position) { return position.first; });
  std::vector<ClusterNodeId> ring = mapped(positions, [](const auto& position) { return position.second; });
  std::ranges::rotate(ring, std::ranges::find(ring, node) + 1);
  ring.pop_back();
  return ring;
}

}  // namespace

Result<std::vector<ClusterNodeId>> place(const PlacementRequest& request, const std::vector<PlacementNode>& nodes) {
  std::uint64_t free = 0;
  for (const PlacementNode& node : nodes) free += node.slots - std::min(node.slots, node.taken);
  const std::string who = "job '" + request.name + "' needs " + plural(request.slots, "slot");
  if (nodes.empty()) return Error{who + " and the cluster has no node that accepts tasks"};
  if (free < request.slots) {
    const std::string shortage = who + " and the cluster has " + std::to_string(free) + " free on " + plural(nodes.size(), "node");
    return Error{shortage + ": start another node, or run with less parallelism: " + free_text(nodes),
                 ErrorDetails{.code = error_codes::kNoSlots, .subject = shortage}};
  }
  return Dealer(request, nodes).deal();
}

std::vector<ClusterNodeId> nodes_of_tasks(const JobShape& shape, const std::vector<ClusterNodeId>& slots) {
  WEIR_CHECK(!slots.empty(), "a placed job has slots");
  return mapped(shape.tasks, [&](const ShapeTask& task) { return slots[task.index % slots.size()]; });
}

std::vector<ClusterNodeId> replicas(JobId job, ClusterNodeId node, const std::set<ClusterNodeId>& alive, std::uint32_t copies,
                                    const ZoneLabels& zones) {
  std::vector<ClusterNodeId> ring = ring_after(job, node, alive, zones);
  ZoneSpread spread(zones);
  if (alive.contains(node)) spread.add(node);
  std::vector<ClusterNodeId> next;
  while (next.size() + 1 < copies && !ring.empty()) next.push_back(spread.take_from(ring));
  return next;
}

std::vector<ClusterNodeId> keepers(JobId job, ClusterNodeId node, const std::set<ClusterNodeId>& usable, std::uint32_t copies,
                                   const ZoneLabels& zones) {
  const bool here = usable.contains(node);
  std::vector<ClusterNodeId> all = replicas(job, node, usable, here ? copies : copies + 1, zones);
  if (here) all.insert(all.begin(), node);
  return all;
}

std::uint32_t replication_factor(const JobSpec& spec, const ClusterState& state) {
  if (!spec.replication_follows_quorum) return spec.replication;
  const auto is_eligible = [](const auto& node) { return node.second.role == ClusterNode::Role::Eligible; };
  const std::size_t voters = std::min(kMostVoters, static_cast<std::size_t>(std::ranges::count_if(state.nodes(), is_eligible)));
  return std::max(spec.replication, static_cast<std::uint32_t>((voters + 1) / 2));
}

}  // namespace weir
