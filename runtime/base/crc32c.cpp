#include <weir/base/crc32c.hpp>

#include <isa-l/crc.h>

namespace weir {

bool has_crc32c() { return true; }

std::uint32_t crc32c(std::string_view bytes) { return extend_crc32c(0, bytes); }

std::uint32_t extend_crc32c(std::uint32_t before, std::string_view bytes) {
  constexpr std::size_t kMaxCallBytes = 1 << 30;  // ISA-L takes the length as an int
  std::uint32_t crc = ~before;                    // it leaves both inversions to the caller
  for (std::size_t at = 0; at < bytes.size(); at += kMaxCallBytes) {
    const std::string_view part = bytes.substr(at, kMaxCallBytes);
    crc = crc32_iscsi(reinterpret_cast<unsigned char*>(const_cast<char*>(part.data())), static_cast<int>(part.size()), crc);
  }
  return ~crc;
}

}  // namespace weir
