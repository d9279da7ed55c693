#include <weir/actors/bundle_handover.hpp>

#include <doctest/doctest.h>

using namespace weir;

TEST_CASE("the staying nodes are asked in turn to keep a bundle that none of them has") {
  std::set<ClusterNodeId> keepers;
  BundleHandover handover(1, [&](ClusterNodeId node, const message::Packet& packet) {
    if (packet.kind == name_of<wire::KeepBundle>()) keepers.insert(node);
  });
  handover.begin({"one"}, {2, 3});
  CHECK(keepers.empty());
  for (int round = 0; round < 8; ++round) handover.ask({2, 3});
  CHECK(keepers.size() == 2);
  CHECK_FALSE(handover.is_done());
  handover.on_piece({"one", BundleFetches::kProbedOffset, "", ""});
  CHECK(handover.is_done());
}
