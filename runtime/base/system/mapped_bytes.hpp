// In a file that is mapped into memory, a sector that cannot be read ends the process. So the system is asked to read it first.
#pragma once

#include <cerrno>
#include <cstdint>

#include <sys/mman.h>
#include <unistd.h>

namespace weir {

/// False when the disk cannot read them. Before Linux 5.14 it cannot tell, and says true.
inline bool load_mapped_bytes(const void* first, std::size_t bytes) {
  const auto begin = reinterpret_cast<std::uintptr_t>(first);
  const std::uintptr_t before = begin % static_cast<std::uintptr_t>(::getpagesize());
  if (::madvise(reinterpret_cast<void*>(begin - before), before + bytes, MADV_POPULATE_READ) == 0) return true;
  return errno != EFAULT && errno != EHWPOISON;
}

}  // namespace weir
