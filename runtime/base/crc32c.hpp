// The checksum of Kafka's record batches and of uploads to S3: CRC-32C (Castagnoli). ISA-L chooses the instructions for the processor.
#pragma once

#include <cstdint>
#include <string_view>

namespace weir {

/// Always true. Kept for programs that call it.
bool has_crc32c();

std::uint32_t crc32c(std::string_view bytes);
/// For bytes that follow others with the checksum `before`.
std::uint32_t extend_crc32c(std::uint32_t before, std::string_view bytes);

}  // namespace weir
