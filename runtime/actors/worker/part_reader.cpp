#include <weir/actors/part_reader.hpp>

#include <algorithm>
#include <set>

#include <weir/actors/part_names.hpp>
#include <weir/actors/stored_state.hpp>
#include <weir/base/bytes.hpp>
#include <weir/coordination/nan_keys.hpp>
#include <weir/state/replicated_table.hpp>

namespace weir {
namespace {

constexpr std::uint64_t kRequestBytes = 8 << 20;

/// Returns a predicate for the parts of an operator that the tasks need.
auto is_needed_by(const OperatorParts& op, const Plan& plan, const std::vector<bool>& here) {
  bool known = false;  // otherwise all parts are read, so that the operator is missed by name
  std::vector<KeyGroupRange> ranges;
  for (std::uint32_t task = 0; task < plan.tasks.size(); ++task) {
    const Vertex& vertex = plan.vertices[plan.tasks[task].vertex];
    if (std::ranges::none_of(vertex.nodes, [&](NodeId node) { return plan.graph.nodes[node].name == op.name; })) continue;
    known = true;
    if (here[task]) ranges.push_back(plan.groups_of(task));
  }
  return [known, ranges](const PartReference& part) {
    const auto overlaps = [&](const KeyGroupRange& mine) { return part.groups.first < mine.end && mine.first < part.groups.end; };
    return !is_keyed(part.kind) || !known || (is_replicated(part.table) && !ranges.empty()) || std::ranges::any_of(ranges, overlaps);
  };
}

}  // namespace

Manifest parts_for_tasks(Manifest manifest, const Plan& plan, const std::vector<bool>& here) {
  if (tells_nans_apart(manifest)) return manifest;  // its keys may be in any part
  for (OperatorParts& op : manifest.operators) std::erase_if(op.parts, std::not_fn(is_needed_by(op, plan, here)));
  return manifest;
}

PartReader::PartReader(Manifest manifest, const Plan& plan, const std::vector<bool>& here) : manifest_(std::move(manifest)) {
  std::set<ChunkId> named;  // several tasks may have inherited one
  for (const OperatorParts& op : manifest_.operators) {
    if (op.parts.empty()) continue;
    const auto is_needed = is_needed_by(op, plan, here);
    for (const PartReference& part : op.parts) {
      if (is_needed(part) && named.insert(part.chunk).second) wanted_.push_back(&part);
    }
  }
  missing_ = wanted_.size();
}

/// The shapes of functions' keys are state, so this has to wait until all that is not keyed is read.
void PartReader::want_scattered() {
  for (const OperatorParts& op : manifest_.operators) {
    const auto says_so = [&](const PartReference& part) {
      if (is_keyed(part.kind)) return has_real_keys(part.kind, part.schema);
      const auto found = bytes_.find(name_of_part(part.chunk));
      if (part.table != kKeyShapeTable || found == bytes_.end()) return false;
      return !real_key_shape({part.table, part.kind, part.schema, unpack(as_span(found->second)).or_throw()}).empty();
    };
    if (std::ranges::none_of(op.parts, says_so)) continue;
    for (const PartReference& part : op.parts) {
      if (bytes_.contains(name_of_part(part.chunk))) continue;
      wanted_.push_back(&part);
      ++missing_;
    }
  }
}

std::optional<wire::ReadParts> PartReader::next() {
  if (complete() && tells_nans_apart(manifest_)) want_scattered();
  if (asked_ == wanted_.size()) return std::nullopt;
  wire::ReadParts request;
  request.request = ++request_;
  for (std::uint64_t bytes = 0; asked_ < wanted_.size() && bytes < kRequestBytes; ++asked_) {
    bytes += wanted_[asked_]->bytes;
    request.parts.push_back(name_of_part(wanted_[asked_]->chunk));
  }
  return request;
}

Result<void> PartReader::take(wire::PartsRead answer) {
  if (!answer.error.empty()) return Error{answer.error};
  for (wire::PartBytes& part : answer.parts) {
    const bool added = bytes_.emplace(wire::PartName{part.checkpoint, part.node, part.index, part.sequence}, std::move(part.bytes)).second;
    if (added && missing_ > 0) --missing_;
  }
  return {};
}

Result<StoredJob> PartReader::job() const {
  return assemble(manifest_, [&](const ChunkId& chunk) -> Result<std::optional<Columns>> {
    const auto found = bytes_.find(name_of_part(chunk));
    if (found == bytes_.end()) return std::optional<Columns>();  // of other workers
    auto block = unpack(as_span(found->second));
    if (!block) return Error{"part " + to_text(chunk) + ": " + block.error().message};
    return std::optional(std::move(block).or_throw());
  });
}

}  // namespace weir
