// Positional reads and writes that retry after interruptions and partial transfers. On failure they return false and set errno, to ENODATA
// if the file ends early. Thread-safe.
#pragma once

#include <cerrno>
#include <cstdint>
#include <span>

#include <weir/base/descriptor.hpp>

namespace weir {

namespace detail {
template <class Byte, class Call>
bool transfer_whole(Call call, const Descriptor& file, std::span<Byte> bytes, std::uint64_t offset) {
  while (!bytes.empty()) {
    const ssize_t count = call(file.get(), bytes.data(), bytes.size(), static_cast<off_t>(offset));
    if (count < 0 && errno == EINTR) continue;
    if (count == 0) errno = ENODATA;
    if (count <= 0) return false;
    bytes = bytes.subspan(static_cast<std::size_t>(count));
    offset += static_cast<std::uint64_t>(count);
  }
  return true;
}
}  // namespace detail

inline bool read_whole(const Descriptor& file, std::span<char> bytes, std::uint64_t offset) {
  return detail::transfer_whole(::pread, file, bytes, offset);
}

inline bool write_whole(const Descriptor& file, std::span<const char> bytes, std::uint64_t offset) {
  return detail::transfer_whole(::pwrite, file, bytes, offset);
}

}  // namespace weir
