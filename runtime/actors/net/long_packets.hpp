// Two nodes have one connection, on which messages go one after the other. While a long one is on its way signs of life wait behind it,
// and a node on a slow network is taken for dead. So a long packet goes in pieces, of which few are under way at a time:
//
//   packet := PacketPiece*      each answered by PieceTaken; one packet after the other
//
// Plain; whoever sends and receives such packets has a cutter and a joiner for each process at the other end.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>

#include <caf/actor.hpp>

#include <weir/actors/remote_messages.hpp>
#include <weir/wire/packet_piece.hpp>

namespace weir {

class PacketCutter {
 public:
  struct Post {
    caf::actor to;
    message::Packet packet;
  };
  static constexpr std::size_t kPieceBytes = 512 << 10;
  static constexpr std::size_t kUnderWayBytes = 1 << 20;  // of each job: 1 s at 10 Mbit/s

  /// Shorter ones can go as they are.
  static bool is_long(const message::Packet& packet) { return packet.bytes.size() > kPieceBytes; }

  void add(Post post) { waiting_.push_back(std::move(post)); }
  /// The next piece to send; nothing while enough are under way.
  std::optional<Post> next();
  void taken(const wire::PieceTaken& taken);

 private:
  std::deque<Post> waiting_;
  std::size_t offset_ = 0;  // in the first: what is sent of it
  std::size_t under_way_bytes_ = 0;
};

class PacketJoiner {
 public:
  /// The packet, once this was its last piece. Pieces of one whose beginning was lost with a connection are dropped.
  std::optional<message::Packet> add(const message::Packet& carrier, wire::PacketPiece piece);

 private:
  std::string bytes_;  // that came of the packet under way
};

}  // namespace weir
