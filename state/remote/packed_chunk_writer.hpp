// Encodes the locations of chunks one by one, for decode_packed_chunks().
//
//   packed := { checkpoint operator task sequence offset bytes checksum pack_bytes pack:text }     an empty name repeats the previous one
#pragma once

#include <utility>

#include <weir/state/chunk_packs.hpp>
#include <weir/state/object_fields.hpp>

namespace weir {

class PackedChunkWriter {
 public:
  /// `range` has the offset, the bytes and the checksum. The pack's name must stay valid until the next call.
  void add(const ChunkId& id, const auto& range, std::string_view pack, std::uint64_t pack_bytes) {
    out_.number(id.checkpoint);
    for (const std::uint32_t number : {id.operator_index, id.task, id.sequence}) out_.number(number);
    for (const std::uint64_t number : {range.offset, range.bytes, range.checksum, pack_bytes}) out_.number(number);
    out_.text(std::exchange(previous_, pack) == pack ? std::string_view() : pack);
  }
  std::string finish() && { return std::move(out_.bytes); }

 private:
  ObjectFieldWriter out_;
  std::string_view previous_;
};

}  // namespace weir
