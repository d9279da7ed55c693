#include <weir/coordination/silent_voters.hpp>

#include <doctest/doctest.h>

using namespace weir;

TEST_CASE("the voters that do not answer are named, by what people call them where that is known") {
  const std::map<VoterId, std::string> voters = {{1, "h:1"}, {2, "h:2"}, {3, "h:3"}};
  const std::map<std::string, std::string> names = {{"h:1", "a"}, {"h:2", "b"}, {"h:9", "none"}};
  CHECK(silent_voters(voters, {1}, names) == "of its 3 voters, these do not answer: 'b' at h:2, h:3");
  CHECK(silent_voters(voters, {1, 3}, names) == "of its 3 voters, these do not answer: 'b' at h:2");
}

TEST_CASE("where all voters answer, or none is known, nobody is named") {
  CHECK(silent_voters({{1, "h:1"}}, {1, 2}, {}).empty());
  CHECK(silent_voters({}, {}, {}).empty());
}

TEST_CASE("a node without a name of its own is its address") {
  CHECK(name_at("h:1", {{"h:1", "h:1"}}) == "h:1");
}

TEST_CASE("replaced voters are told from silent ones, and recovery is offered only without a quorum") {
  const std::map<VoterId, std::string> voters{{1, "h:1"}, {2, "h:2"}, {3, "h:3"}};
  CHECK(missing_voters(voters, {{"h:1", 1}, {"h:2", 3}, {"moved:2", 2}}, {}).empty());
  CHECK(missing_voters(voters, {{"h:1", 1}, {"h:2", 2}}, {}) ==
        "of its 3 voters, these do not answer: h:3; start the nodes that are down, or try again");
  CHECK(missing_voters(voters, {{"h:1", 1}, {"h:2", 8}}, {}) ==
        "of its 3 voters, these do not answer: h:3; these were replaced by nodes without their data: h:2; start the nodes that are down, "
        "or try again; if their data is lost, use 'weir recover'");
  CHECK(missing_voters(voters, {{"h:1", 1}, {"h:2", 8}, {"h:3", 9}}, {}) ==
        "of its 3 voters, these were replaced by nodes without their data: h:2, h:3; the quorum is lost, so stop all nodes and run "
        "'weir recover' on a surviving voter");
}
