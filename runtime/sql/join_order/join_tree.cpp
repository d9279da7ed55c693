#include <weir/sql/join_tree.hpp>

#include <utility>

#include <weir/base/parse_whole.hpp>
#include <weir/base/text_input.hpp>

namespace weir::sql {
namespace {

class JoinTreeParser {
 public:
  explicit JoinTreeParser(std::string_view text) : in_{text} {}

  std::optional<JoinTree> tree() {
    if (!in_.take('(')) return leaf();
    if (++joins_ >= kMostLeaves) return std::nullopt;
    std::optional<JoinTree> probe = tree();
    std::optional<JoinTree> build = probe && in_.take(' ') ? tree() : std::nullopt;
    if (!probe || !build || !in_.take(')') || (probe->leaves & build->leaves) != 0) return std::nullopt;
    return JoinTree::of(std::move(*probe), std::move(*build));
  }

  bool at_end() const { return in_.rest.empty(); }

 private:
  std::optional<JoinTree> leaf() {
    const auto number = parse_whole<std::size_t>(in_.digits());
    if (!number || *number >= kMostLeaves) return std::nullopt;
    return JoinTree{leaf_set_of(*number)};
  }

  TextInput in_;
  std::size_t joins_ = 0;
};

}  // namespace

JoinTree JoinTree::of(JoinTree probe, JoinTree build) {
  JoinTree tree{probe.leaves | build.leaves};
  tree.sides.push_back(std::move(probe));
  tree.sides.push_back(std::move(build));
  return tree;
}

std::string text_of_tree(const JoinTree& tree) {
  if (tree.is_leaf()) return std::to_string(first_leaf_of(tree.leaves));
  return std::string("(").append(text_of_tree(tree.sides.front())).append(" ").append(text_of_tree(tree.sides.back())).append(")");
}

std::optional<JoinTree> parse_join_tree(std::string_view text) {
  JoinTreeParser parser(text);
  std::optional<JoinTree> tree = parser.tree();
  return parser.at_end() ? tree : std::nullopt;
}

}  // namespace weir::sql
