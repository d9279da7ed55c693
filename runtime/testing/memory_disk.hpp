// A disk for state that lies in memory itself, for tests and the simulator: quick to open, and the same in every run. Its copies outlive the
// tasks that made them, as those on a machine do. One thread.
#pragma once

#include <cstdint>
#include <memory>

#include <weir/state/state_disk.hpp>

namespace weir::testing {

/// Less than a few rows take, so that nearly all of them leave memory after each step.
inline constexpr std::uint64_t kRoomForEightRowsBytes = 512;

std::shared_ptr<StateDisk> memory_disk(std::uint64_t rows_bytes = kRoomForEightRowsBytes);

/// Such a disk if the environment has WEIR_TEST_STATE=disk, and otherwise null.
std::shared_ptr<StateDisk> disk_of_tests();

}  // namespace weir::testing
