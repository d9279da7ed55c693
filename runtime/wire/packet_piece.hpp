// A packet that would hold up others on its connection, in pieces (actors/long_packets.hpp). Values.
#pragma once

#include <cstdint>
#include <string>

#include <weir/wire/message.hpp>

namespace weir::wire {

struct PacketPiece {
  std::string kind;                // of the packet
  std::uint64_t packet_bytes = 0;  // of all its pieces together
  std::uint64_t offset = 0;        // of this one
  std::string bytes;
};
WEIR_LAZY_RECORD(PacketPiece, kind, packet_bytes, offset, bytes);

/// Answers each of them.
struct PieceTaken {
  std::uint64_t bytes = 0;
};
WEIR_LAZY_RECORD(PieceTaken, bytes);

}  // namespace weir::wire
