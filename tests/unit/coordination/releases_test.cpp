// Which releases form a cluster, and where a job runs while it has two.
#include <doctest/doctest.h>

#include <weir/coordination/protocol.hpp>
#include <weir/coordination/release_fit.hpp>

using namespace weir;

namespace {

NodeAnnouncement node_of_release(const std::string& name, const std::string& announced) {
  NodeAnnouncement node;
  node.node.name = name;
  return with_announced_version(node, announced);
}

std::string refusal_between(const std::string& other, const std::string& own) {
  const auto checked = check_releases(node_of_release("b", other), node_of_release("a", own));
  CHECK(checked.ok() == check_releases(node_of_release("a", own), node_of_release("b", other)).ok());
  return checked ? "" : checked.error().message;
}

const std::vector<PlacementNode> kTwoSeries{{1, "a", 4, 0, "0.10"}, {2, "b", 4, 0, "0.11"}, {3, "c", 4, 0, "0.11"}};

std::set<ClusterNodeId> nodes_used(const ReleaseFit& fit, std::uint32_t slots) {
  const auto placed = fit.place("bundle", {.job = 1, .name = "x", .slots = slots}, kTwoSeries).or_throw();
  return {placed.begin(), placed.end()};
}

}  // namespace

TEST_CASE("a node's release is read as it was announced") {
  for (const std::string announced : {"0.9.3", "0.10.2+protocol-1-1", "1.0.0+protocol-12-13"})
    CHECK(announced_version(node_of_release("a", announced)) == announced);
  CHECK(node_of_release("a", "1.0.0+protocol-12-13").version == "1.0.0");
  CHECK(node_of_release("a", "1.0.0+protocol-").protocols == Protocols{});
}

TEST_CASE("neighbouring releases with a protocol in common form a cluster") {
  CHECK(refusal_between("0.11.0+protocol-1-2", "0.10.4+protocol-1-1").empty());
  CHECK(refusal_between("1.0.0+protocol-1-1", "0.12.0+protocol-1-1").empty());
  CHECK(refusal_between("0.12.0+protocol-1-1", "0.10.0+protocol-1-1").ends_with("upgrade all nodes to those between them first"));
  CHECK(refusal_between("0.11.0+protocol-2-2", "0.10.0+protocol-1-1").ends_with("upgrade all nodes at once"));
  CHECK(refusal_between("0.9.0", "0.10.0+protocol-1-1").ends_with("may differ only in their last number"));
}

TEST_CASE("a script runs on both releases, unless they plan it differently") {
  ReleaseFit fit;
  fit.needs("bundle", "");
  CHECK(nodes_used(fit, 3) == std::set<ClusterNodeId>{1, 2, 3});
  CHECK(fit.keep_apart("bundle"));
  CHECK(nodes_used(fit, 3) == std::set<ClusterNodeId>{2, 3});
}

TEST_CASE("compiled code runs on its own release, and is told so when that has no room") {
  ReleaseFit fit;
  fit.needs("bundle", "0.10");
  CHECK(nodes_used(fit, 3) == std::set<ClusterNodeId>{1});
  const auto placed = fit.place("bundle", {.job = 1, .name = "x", .slots = 5}, kTwoSeries);
  CHECK(placed.error().message.ends_with("only nodes of Weir 0.10 run its bundle"));
}
