#include <doctest/doctest.h>

#include <weir/coordination/leader_reach.hpp>

TEST_CASE("one failed link or a brief advantage moves no leadership") {
  weir::LeaderReach reach;
  for (std::int64_t second = 0; second < 20; ++second) {
    CHECK_FALSE(reach.prefers(2, 1, {second * 1000}));
    CHECK_FALSE(reach.prefers(3, second % 3 == 0 ? 0 : 5, {second * 1000}));
  }
}

TEST_CASE("better connected voters are asked to lead one at a time, each once a minute") {
  weir::LeaderReach reach;
  std::map<std::int64_t, weir::ClusterNodeId> asked;
  for (std::int64_t second = 0; second < 65; ++second) {
    for (const weir::ClusterNodeId voter : {2U, 3U}) {
      if (reach.prefers(voter, 2, {second * 1000})) asked[second] = voter;
    }
  }
  CHECK(asked == std::map<std::int64_t, weir::ClusterNodeId>{{3, 2}, {6, 3}, {63, 2}});
}
