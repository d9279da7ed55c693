// The order in which the leaves of a JoinGraph are joined. A value type. Its text is stored with the state of a job:
//
//   tree := leaf | "(" tree " " tree ")"        a hash join builds its table from the second tree
#pragma once

#include <bit>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace weir::sql {

/// A bit for each leaf.
using LeafSet = std::uint64_t;
inline constexpr std::size_t kMostLeaves = 64;

constexpr LeafSet leaf_set_of(std::size_t leaf) { return LeafSet{1} << leaf; }
constexpr std::size_t first_leaf_of(LeafSet leaves) { return static_cast<std::size_t>(std::countr_zero(leaves)); }
constexpr bool is_subset(LeafSet some, LeafSet all) { return (some & ~all) == 0; }

struct JoinTree {
  LeafSet leaves = 0;
  std::vector<JoinTree> sides = {};  // none for a leaf; otherwise the probe side and the build side

  static JoinTree of(JoinTree probe, JoinTree build);
  bool is_leaf() const { return sides.empty(); }
};

std::string text_of_tree(const JoinTree& tree);
/// Returns nullopt if the text is not a tree, or has a leaf twice.
std::optional<JoinTree> parse_join_tree(std::string_view text);

}  // namespace weir::sql
