// The header and the blocks of Avro's object container files, for tables in that format and for Iceberg's manifests.
//
//   file   := header block*
//   header := "Obj" 0x01 metadata:map<bytes> sync:16
//   block  := count:long records:bytes sync:16            compressed as avro.codec in the metadata says
//
// The functions that read consume their bytes from the input, and return views of them. They throw Failure if the input is malformed or
// ends too early.
#pragma once

#include <functional>
#include <map>

#include <weir/connectors/avro_encoding.hpp>
#include <weir/connectors/block_codec.hpp>

namespace weir {

inline constexpr std::size_t kAvroSyncBytes = 16;

struct AvroFileHeader {
  using Visit = std::function<void(std::string_view key, std::string_view value)>;

  /// Passes each entry of the metadata to `visit`, if one is given.
  static AvroFileHeader read(AvroInput& input, const Visit& visit = {});

  std::string_view schema;
  std::string_view codec = "null";
  std::string_view sync;
};

struct AvroFileBlock {
  static AvroFileBlock read(AvroInput& input);

  /// Returns the encoded records. Throws Failure if the block is corrupt, or its sync marker differs from the header's.
  std::string records(BlockCodec codec, std::string_view header_sync) const;

  std::int64_t count = 0;
  std::string_view compressed;
  std::string_view sync;
};

/// The metadata must include "avro.schema".
std::string encode_avro_header(std::map<std::string, std::string> metadata, BlockCodec codec, std::string_view sync);
std::string encode_avro_block(const AvroFileBlock& block);

}  // namespace weir
