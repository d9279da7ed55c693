// The checksum of Kafka's record batches and of uploads to S3: CRC-32C (Castagnoli), by the instruction of SSE 4.2.
#pragma once

#include <cstdint>
#include <string_view>

namespace weir {

/// Whether this processor has the instruction.
bool has_crc32c();
/// Only if has_crc32c().
std::uint32_t crc32c(std::string_view bytes);
/// Likewise, for bytes that follow others with the checksum `before`.
std::uint32_t extend_crc32c(std::uint32_t before, std::string_view bytes);

}  // namespace weir
