// Where a job keeps its keyed state, as its user has chosen. A value.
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
  std::vector<std::string> operators = {};  // whose state may go there; empty: all
  std::uint64_t memory_bytes = 0;           // for the state of one process; 0: not chosen

  bool covers(const std::string& operator_name) const;
};

/// Either text may be empty. Errors name the options --state and --state-memory.
Result<StateBackend> parse_state_backend(std::string_view backend, std::string_view memory);

/// Beside a job's checkpoints: where its state on disk lies.
inline constexpr const char* kScratchDirectory = "scratch";

/// Among the options of a job on a cluster, these two say the same.
inline constexpr const char* kStateBackendOption = "state.backend";
inline constexpr const char* kStateMemoryOption = "state.memory";

}  // namespace weir
