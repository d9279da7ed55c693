#include <weir/state/live_chunks.hpp>

#include <algorithm>
#include <utility>

namespace weir {

void LiveChunks::hold(std::uint64_t owner, std::vector<ChunkId> chunks) {
  for (std::vector<ChunkId> stack = chunks; !stack.empty();) {
    const ChunkId chunk = stack.back();
    stack.pop_back();
    Referenced& referenced = chunks_[chunk];
    if (referenced.count++ > 0 || !is_part_list(chunk)) continue;
    if (const auto members = read_(chunk)) std::ranges::transform(*members, std::back_inserter(referenced.members), &PartReference::chunk);
    else corrupt_.push_back(chunk);
    stack.insert(stack.end(), referenced.members.begin(), referenced.members.end());
  }
  release(owner);
  owners_[owner] = std::move(chunks);
}

void LiveChunks::release(std::uint64_t owner) {
  std::vector<ChunkId> stack = std::move(owners_[owner]);
  owners_.erase(owner);
  while (!stack.empty()) {
    const auto found = chunks_.find(stack.back());
    stack.pop_back();
    if (--found->second.count > 0) continue;
    garbage_.push_back(found->first);
    stack.insert(stack.end(), found->second.members.begin(), found->second.members.end());
    chunks_.erase(found);
  }
}

bool LiveChunks::needs(const ChunkId& chunk) const {
  const auto may_name = [&](const ChunkId& list) {
    return chunk.operator_index == list.operator_index && chunk.task == list.task && chunk < list;
  };
  return chunks_.contains(chunk) || std::ranges::any_of(corrupt_, may_name);
}

std::vector<ChunkId> LiveChunks::take_garbage() {
  std::erase_if(garbage_, [&](const ChunkId& chunk) { return needs(chunk); });
  return std::exchange(garbage_, {});
}

}  // namespace weir
