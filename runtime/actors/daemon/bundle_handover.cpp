#include <weir/actors/bundle_handover.hpp>

#include <utility>

namespace weir {

void BundleHandover::begin(std::set<std::string> bundles, const std::vector<ClusterNodeId>& staying) {
  unconfirmed_ = std::move(bundles);
  round_ = 0;
  ask(staying);
}

void BundleHandover::ask(const std::vector<ClusterNodeId>& staying) {
  constexpr std::size_t kCopiesAtOnce = 16;  // the receiver holds each in memory
  constexpr std::size_t kRoundsPerNode = 4;  // then the next node is asked, since this one may have a full disk or an earlier release
  if (staying.empty()) return;
  const ClusterNodeId keeper = staying[round_ / kRoundsPerNode % staying.size()];
  std::size_t copies = 0;
  for (const std::string& bundle : unconfirmed_) {
    if (round_ > 0 && copies++ < kCopiesAtOnce) send_(keeper, message::make_packet(0, 0, wire::KeepBundle{bundle, {self_}}));
    const message::Packet probe = message::make_packet(0, 0, wire::FetchBundle{bundle, BundleFetches::kProbedOffset});
    for (const ClusterNodeId node : staying) send_(node, probe);
  }
  ++round_;
}

void BundleHandover::on_piece(const wire::BundlePiece& piece) {
  if (piece.error.empty()) unconfirmed_.erase(piece.sha256);
}

}  // namespace weir
