// Connections and the files of state on disk easily exceed the default limit of 1,024 file descriptors.
#pragma once

#include <sys/resource.h>

namespace weir {

/// Raises the soft limit to the hard limit. If that fails, the old limit stays.
inline void raise_descriptor_limit() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = limit.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &limit);
}

}  // namespace weir
