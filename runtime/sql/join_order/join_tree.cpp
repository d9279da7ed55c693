#include <weir/sql/join_tree.hpp>

#include <charconv>
#include <utility>

namespace weir::sql {
namespace {

class JoinTreeParser {
 public:
  explicit JoinTreeParser(std::string_view text) : rest_(text) {}

  std::optional<JoinTree> tree() {
    if (!take('(')) return leaf();
    if (++joins_ >= kMostLeaves) return std::nullopt;
    std::optional<JoinTree> probe = tree();
    std::optional<JoinTree> build = probe && take(' ') ? tree() : std::nullopt;
    if (!probe || !build || !take(')') || (probe->leaves & build->leaves) != 0) return std::nullopt;
    return JoinTree::of(std::move(*probe), std::move(*build));
  }

  bool at_end() const { return rest_.empty(); }

 private:
  std::optional<JoinTree> leaf() {
    std::size_t number = 0;
    const auto [end, error] = std::from_chars(rest_.data(), rest_.data() + rest_.size(), number);
    if (error != std::errc() || number >= kMostLeaves) return std::nullopt;
    rest_.remove_prefix(static_cast<std::size_t>(end - rest_.data()));
    return JoinTree{leaf_set_of(number)};
  }

  bool take(char wanted) {
    if (!rest_.starts_with(wanted)) return false;
    rest_.remove_prefix(1);
    return true;
  }

  std::string_view rest_;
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
