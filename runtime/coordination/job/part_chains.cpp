#include <weir/coordination/part_chains.hpp>

#include <algorithm>

#include <weir/state/store_copy.hpp>

namespace weir {
namespace {

constexpr std::uint64_t kMostInheritedParts = 120'000;  // a manifest of 6 MB: an entry of a cluster's log may have 8

std::set<std::string> tables_marked(const std::vector<PartReference>& parts, const std::function<bool(ChunkKind)>& by) {
  std::set<std::string> tables;
  for (const PartReference& part : parts) {
    if (by(part.kind)) tables.insert(part.table);
  }
  return tables;
}

std::string operator_name_of(const JobShape& shape, std::uint32_t task, NodeId node) {
  const std::vector<ShapeOperator>& operators = shape.vertices[shape.tasks[task].vertex].operators;
  const auto found = std::ranges::find(operators, node, &ShapeOperator::node);
  return found == operators.end() ? std::string() : found->name;
}

/// Drops what a table has stored before its newest round. A task that has stayed through a change may end a round without a known beginning.
void drop_before_round(std::vector<PartReference>& parts, const std::string& table) {
  const auto begins = [&](const PartReference& part) { return part.kind == ChunkKind::RoundBegins && part.table == table; };
  const auto end = std::find_if(parts.rbegin(), parts.rend(), begins).base();
  const auto is_swept = [&](const PartReference& part) { return begins(part) || (is_keyed(part.kind) && part.table == table); };
  parts.erase(std::remove_if(parts.begin(), end, is_swept), end);
}

}  // namespace

bool has_tables_on_disk(const Manifest& manifest) {
  return std::ranges::any_of(manifest.operators, [](const OperatorParts& op) {
    return std::ranges::any_of(op.parts, [](const PartReference& part) { return part.table == kStoreCopies; });
  });
}

std::uint64_t stored_bytes(const Manifest& manifest) {
  std::uint64_t bytes = 0;
  std::set<ChunkId> inherited;
  for (const OperatorParts& op : manifest.operators) {
    for (const PartReference& part : op.parts) bytes += !part.is_inherited || inherited.insert(part.chunk).second ? part.bytes : 0;
  }
  return bytes;
}

bool is_large(const Manifest& manifest) {
  constexpr std::uint64_t kLargeBytes = 64 << 20;
  return stored_bytes(manifest) >= kLargeBytes || has_tables_on_disk(manifest);
}

PartChains::PartChains(const Manifest& inherited) {
  if (has_tables_on_disk(inherited)) inherited_ = inherited;
}

PartChains PartChains::extended(const JobShape& shape, const std::map<std::uint32_t, StoredParts>& stored, Swept swept) const {
  PartChains next;
  for (const auto& [owner, chain] : chains_) {
    const StoredParts& of_task = stored.at(owner.second);
    if (!of_task.parts.contains(owner.first)) next.chains_[owner].parts = kept(owner, of_task.mode, {});
  }
  for (const auto& [task, of_task] : stored) {
    const auto is_replaced = [&replaced = of_task.replaced](const PartReference& part) { return replaced.contains(part.chunk); };
    std::size_t replaced = 0;
    for (const auto& [node, added] : of_task.parts) {
      Chain& chain = next.chains_[{node, task}];
      chain.on_disk = tables_marked(added, is_chain_mark);
      chain.parts = inherited_ ? inherited(operator_name_of(shape, task, node), added) : kept({node, task}, of_task.mode, added);
      replaced += std::erase_if(chain.parts, is_replaced);
      // Within one snapshot in memory tombstones are applied before entries: a key erased and put again is there.
      const auto goes_first = [&](const PartReference& part) {
        return part.kind == ChunkKind::Tombstones && !chain.on_disk.contains(part.table);
      };
      std::ranges::copy_if(added, std::back_inserter(chain.parts), goes_first);
      for (const PartReference& part : added) {
        if (part.kind == ChunkKind::RoundEnds && swept == Swept::Dropped) drop_before_round(chain.parts, part.table);
        if (!goes_first(part) && part.kind != ChunkKind::Continues && part.kind != ChunkKind::RoundEnds) chain.parts.push_back(part);
      }
    }
    if (replaced != of_task.replaced.size())
      throw Failure("a part list of " + shape.task_name(task) + " does not extend the previous checkpoint");
  }
  return next;
}

std::vector<PartReference> PartChains::kept(const Owner& owner, SnapshotMode mode, const std::vector<PartReference>& added) const {
  std::vector<PartReference> parts;
  const auto earlier = chains_.find(owner);
  if (earlier == chains_.end()) return parts;
  const std::set<std::string> on_disk = tables_marked(added, is_chain_mark);
  const std::set<std::string> continued = tables_marked(added, [](ChunkKind kind) { return kind == ChunkKind::Continues; });
  std::ranges::copy_if(earlier->second.parts, std::back_inserter(parts), [&](const PartReference& part) {
    if (!is_keyed(part.kind) && part.kind != ChunkKind::RoundBegins) return false;
    return on_disk.contains(part.table) ? continued.contains(part.table) : mode == SnapshotMode::Delta;
  });
  return parts;
}

std::vector<PartReference> PartChains::inherited(const std::string& operator_name, const std::vector<PartReference>& added) const {
  std::vector<PartReference> parts;
  const auto op = std::ranges::find(inherited_->operators, operator_name, &OperatorParts::name);
  for (const PartReference& mark : added) {
    if (mark.kind != ChunkKind::Continues || op == inherited_->operators.end()) continue;
    for (const PartReference& part : op->parts) {
      const KeyGroupRange shared{std::max(part.groups.first, mark.groups.first), std::min(part.groups.end, mark.groups.end)};
      if (!is_keyed(part.kind) || part.table != mark.table || shared.first >= shared.end) continue;
      PartReference& mine = parts.emplace_back(part);
      mine.is_inherited = part.is_inherited || part.groups != mark.groups || part.chunk.task != mark.chunk.task;
      mine.groups = shared;
    }
  }
  return parts;
}

bool PartChains::is_base(const JobShape& shape) const {
  if (!inherited_) return std::ranges::any_of(chains_, [](const auto& owned) { return !owned.second.on_disk.empty(); });
  std::uint64_t most_tasks = 1;
  for (const ShapeVertex& vertex : shape.vertices) most_tasks = std::max<std::uint64_t>(most_tasks, vertex.parallelism);
  std::uint64_t parts = 0;  // each is named once by every task that shares its groups
  for (const OperatorParts& op : inherited_->operators) {
    for (const PartReference& part : op.parts) parts += 1 + (part.groups.end - part.groups.first) * most_tasks / inherited_->key_groups;
  }
  return parts <= kMostInheritedParts;
}

PartChains::Weight PartChains::weight() const {
  Weight weight;
  for (const auto& [owner, chain] : chains_) {
    std::optional<std::uint64_t> first;
    for (const PartReference& part : chain.parts) {
      if (chain.on_disk.contains(part.table)) continue;
      if (!first) first = part.chunk.checkpoint;
      (part.chunk.checkpoint == *first ? weight.base_bytes : weight.delta_bytes) += part.bytes;
      weight.delta_parts += part.chunk.checkpoint == *first ? 0 : 1;
    }
  }
  return weight;
}

std::vector<PartReference> PartChains::parts_of(NodeId node) const {
  std::vector<PartReference> parts;
  for (auto owned = chains_.lower_bound({node, 0}); owned != chains_.end() && owned->first.first == node; ++owned) {
    std::ranges::copy_if(owned->second.parts, std::back_inserter(parts),
                         [](const PartReference& part) { return !is_chain_mark(part.kind); });
  }
  return parts;
}

}  // namespace weir
