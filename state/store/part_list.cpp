#include <weir/state/part_list.hpp>

#include <algorithm>
#include <utility>

namespace weir {

bool has_part_lists(const Manifest& manifest) {
  return std::ranges::any_of(manifest.operators,
                             [](const OperatorParts& op) { return std::ranges::any_of(op.parts, is_part_list, &PartReference::chunk); });
}

std::uint64_t count_parts(std::span<const PartReference> parts) {
  std::uint64_t count = 0;
  for (const PartReference& part : parts) count += is_part_list(part.chunk) ? part.rows : 1;
  return count;
}

std::vector<std::byte> encode_part_list(std::span<const PartReference> members) {
  Manifest list;
  list.operators.emplace_back().parts.assign(members.begin(), members.end());
  return encode(list);
}

Result<std::vector<PartReference>> decode_part_list(const ChunkId& list, std::span<const std::byte> bytes) {
  auto decoded = decode_manifest(bytes);
  if (!decoded) return Error{"part list " + to_text(list) + " is corrupt: " + decoded.error().message};
  const auto precedes = [&](const PartReference& member) { return member.chunk < list; };  // which rules out cycles
  if (decoded->operators.size() != 1 || !std::ranges::all_of(decoded->operators.front().parts, precedes))
    return Error{"part list " + to_text(list) + " is corrupt: it must name earlier parts of one operator"};
  return std::move(decoded->operators.front().parts);
}

Result<void> walk_parts(std::span<const PartReference> parts, const ReadPartList& read,
                        const std::function<bool(const PartReference&)>& visit) {
  std::vector<PartReference> stack(parts.rbegin(), parts.rend());
  while (!stack.empty()) {
    const PartReference part = std::move(stack.back());
    stack.pop_back();
    if (!visit(part) || !is_part_list(part.chunk)) continue;
    const auto bytes = read(part.chunk);
    if (!bytes) return bytes.error();
    auto members = decode_part_list(part.chunk, *bytes);
    if (!members) return members.error();
    if (const std::uint64_t found = count_parts(*members); found != part.rows) {
      return Error{"part list " + to_text(part.chunk) + " is corrupt: expected " + std::to_string(part.rows) + " parts, found " +
                   std::to_string(found)};
    }
    for (PartReference& member : *members) {
      member.groups = part.groups;
      member.is_inherited = part.is_inherited;
    }
    std::move(members->rbegin(), members->rend(), std::back_inserter(stack));
  }
  return {};
}

Result<Manifest> expand_part_lists(Manifest manifest, const ReadPartList& read) {
  for (OperatorParts& op : manifest.operators) {
    const auto walked = walk_parts(std::exchange(op.parts, {}), read, [&](const PartReference& part) {
      if (!is_part_list(part.chunk)) op.parts.push_back(part);
      return true;
    });
    if (!walked) return walked.error();
  }
  return manifest;
}

ListExpansion::ListExpansion(Manifest manifest) : manifest_(std::move(manifest)) {
  for (const OperatorParts& op : manifest_.operators) want(op.parts);
}

void ListExpansion::want(std::span<const PartReference> parts) {
  for (const PartReference& part : parts) {
    if (is_part_list(part.chunk) && lists_.try_emplace(part.chunk).second) unread_.push_back(part.chunk);
  }
}

std::vector<ChunkId> ListExpansion::next() {
  constexpr std::ptrdiff_t kListsPerRead = 1024;  // of a few KiB each
  const auto first = unread_.end() - std::min(kListsPerRead, std::ssize(unread_));
  std::vector<ChunkId> lists(first, unread_.end());
  unread_.erase(first, unread_.end());
  return lists;
}

Result<void> ListExpansion::add(const ChunkId& list, std::span<const std::byte> bytes) {
  const auto members = decode_part_list(list, bytes);
  if (!members) return members.error();
  lists_[list].assign(bytes.begin(), bytes.end());
  want(*members);
  return {};
}

Result<Manifest> ListExpansion::finish() && {
  return expand_part_lists(std::move(manifest_), [&](const ChunkId& list) -> Result<std::vector<std::byte>> {
    if (lists_[list].empty()) return Error{"part list " + to_text(list) + " is missing"};
    return lists_[list];
  });
}

}  // namespace weir
