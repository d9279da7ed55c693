// The user's choice of where a job keeps its keyed state. A value.
//
//   backend := "memory" | "disk" | "disk:" operator ("," operator)*
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <weir/base/result.hpp>

namespace weir {

struct StateBackend {
  bool uses_disk = false;
  std::vector<std::string> operators = {};  // the operators whose state may spill; empty means all
  std::uint64_t memory_bytes = 0;           // the state memory per process; 0 if not set

  bool covers(const std::string& operator_name) const;
};

/// Either text may be empty. Errors name the options --state and --state-memory.
Result<StateBackend> parse_state_backend(std::string_view backend, std::string_view memory);

/// The directory for state on disk, next to a job's checkpoints.
inline constexpr const char* kScratchDirectory = "scratch";

/// The equivalent job options on a cluster.
inline constexpr const char* kStateBackendOption = "state.backend";
inline constexpr const char* kStateMemoryOption = "state.memory";

}  // namespace weir
