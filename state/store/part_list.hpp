// A terabyte of state has millions of parts, too many for a manifest that a cluster logs at every checkpoint. Such a manifest therefore
// names part lists. A part list is an immutable chunk that stands for a sequence of parts of one task of one operator. Its members may be
// lists again, so successive checkpoints share all but a few small lists. Savepoints and standalone jobs have no lists. Pure.
//
//   list      := Manifest with one operator, whose parts are the members     each has a smaller ChunkId than the list
//   reference := PartReference with kPartListBit set in chunk.sequence       rows: the number of parts that it stands for
//                                                                            bytes: their total size, NOT the size of the list's chunk
//
// A reference's `groups` and `is_inherited` apply to all its members. A list is stored on the same nodes as its members.
#pragma once

#include <functional>
#include <map>
#include <span>
#include <vector>

#include <weir/state/manifest.hpp>

namespace weir {

inline constexpr std::uint32_t kPartListBit = 1U << 31;

constexpr bool is_part_list(const ChunkId& chunk) { return (chunk.sequence & kPartListBit) != 0; }
bool has_part_lists(const Manifest& manifest);
/// Returns the number of parts after all lists are expanded.
std::uint64_t count_parts(std::span<const PartReference> parts);

std::vector<std::byte> encode_part_list(std::span<const PartReference> members);
Result<std::vector<PartReference>> decode_part_list(const ChunkId& list, std::span<const std::byte> bytes);

/// Returns the bytes of a list's chunk.
using ReadPartList = std::function<Result<std::vector<std::byte>>(const ChunkId&)>;

/// Visits the parts in order, and each list before its members. A list is read only if `visit` returns true for it.
Result<void> walk_parts(std::span<const PartReference> parts, const ReadPartList& read,
                        const std::function<bool(const PartReference&)>& visit);

/// Replaces each list by the parts that it stands for.
Result<Manifest> expand_part_lists(Manifest manifest, const ReadPartList& read);

/// The same for a caller that reads asynchronously:  (next add*)* finish
class ListExpansion {
 public:
  explicit ListExpansion(Manifest manifest);

  /// Returns the next lists to read, a few MiB at most. Empty when all are read.
  std::vector<ChunkId> next();
  Result<void> add(const ChunkId& list, std::span<const std::byte> bytes);
  /// Fails if a list was not added.
  Result<Manifest> finish() &&;

 private:
  void want(std::span<const PartReference> parts);

  Manifest manifest_;
  std::vector<ChunkId> unread_;
  std::map<ChunkId, std::vector<std::byte>> lists_;  // empty until added
};

}  // namespace weir
