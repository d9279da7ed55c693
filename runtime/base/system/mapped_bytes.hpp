// An unreadable sector in a memory-mapped file kills the process on access. Populating the pages first turns that into an error.
#pragma once

#include <cerrno>
#include <cstdint>

#include <sys/mman.h>
#include <unistd.h>

namespace weir {

/// Returns false if the disk cannot read the bytes. Before Linux 5.14 it always returns true.
inline bool load_mapped_bytes(const void* first, std::size_t bytes) {
  const auto begin = reinterpret_cast<std::uintptr_t>(first);
  const std::uintptr_t before = begin % static_cast<std::uintptr_t>(::getpagesize());
  if (::madvise(reinterpret_cast<void*>(begin - before), before + bytes, MADV_POPULATE_READ) == 0) return true;
  return errno != EFAULT && errno != EHWPOISON;
}

}  // namespace weir
