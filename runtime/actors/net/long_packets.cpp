#include <weir/actors/long_packets.hpp>

#include <algorithm>
#include <utility>

namespace weir {

std::optional<PacketCutter::Post> PacketCutter::next() {
  if (waiting_.empty() || under_way_bytes_ >= kUnderWayBytes) return std::nullopt;
  const Post& post = waiting_.front();
  const message::Packet& packet = post.packet;
  const wire::PacketPiece piece{packet.kind, packet.bytes.size(), offset_, packet.bytes.substr(offset_, kPieceBytes)};
  Post next{post.to, message::make_packet(packet.job, packet.attempt, piece)};
  under_way_bytes_ += piece.bytes.size();
  offset_ += piece.bytes.size();
  if (offset_ == packet.bytes.size()) {
    waiting_.pop_front();
    offset_ = 0;
  }
  return next;
}

void PacketCutter::taken(const wire::PieceTaken& taken) {
  under_way_bytes_ -= std::min<std::size_t>(under_way_bytes_, taken.bytes);  // it may answer what was sent by a connection before
}

std::optional<message::Packet> PacketJoiner::add(const message::Packet& carrier, wire::PacketPiece piece) {
  if (piece.offset == 0) bytes_.clear();
  if (piece.offset != bytes_.size()) return std::nullopt;
  bytes_ += piece.bytes;
  if (bytes_.size() < piece.packet_bytes) return std::nullopt;
  return message::Packet{carrier.job, carrier.attempt, std::move(piece.kind), std::exchange(bytes_, {})};
}

}  // namespace weir
