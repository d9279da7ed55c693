// An in-memory implementation of state on disk, for tests and the simulator. It opens quickly and is deterministic. As on a real disk, its
// copies outlive the tasks that made them. Single-threaded.
#pragma once

#include <cstdint>
#include <memory>

#include <weir/state/state_disk.hpp>

namespace weir::testing {

/// A budget of only a few rows, so that nearly all rows are evicted after each step.
inline constexpr std::uint64_t kRoomForEightRowsBytes = 512;

std::shared_ptr<StateDisk> memory_disk(std::uint64_t rows_bytes = kRoomForEightRowsBytes);

/// Returns a memory_disk() if the environment has WEIR_TEST_STATE=disk, and null otherwise.
std::shared_ptr<StateDisk> disk_of_tests();

}  // namespace weir::testing
