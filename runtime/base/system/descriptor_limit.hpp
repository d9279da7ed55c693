// Connections and the files of stores are many, and the usual limit of 1,024 descriptors is few.
#pragma once

#include <sys/resource.h>

namespace weir {

/// To the hard limit. If that fails, the old limit stays.
inline void raise_descriptor_limit() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = limit.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &limit);
}

}  // namespace weir
