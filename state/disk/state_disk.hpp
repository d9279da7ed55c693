// What the tasks of a process share when their state may leave memory: the disk, and the memory that is left to them. Any thread.
#pragma once

#include <filesystem>
#include <memory>

#include <weir/base/result.hpp>
#include <weir/state/cold_store.hpp>
#include <weir/state/memory_budget.hpp>
#include <weir/state/state_backend.hpp>

namespace weir {

struct StateDisk {
  /// `rows_bytes`: the memory for rows.
  StateDisk(std::unique_ptr<ColdDisk> disk, std::uint64_t rows_bytes) : stores(std::move(disk)), memory(rows_bytes) {}

  std::unique_ptr<ColdDisk> stores;
  MemoryBudget memory;
};

/// What the user has chosen, up to three quarters of what the process may take; otherwise up to half of that, or 1 GiB without a limit.
std::uint64_t state_memory_bytes(const StateBackend& backend);

/// Stores in a directory, which is made if need be. Of the memory, four fifths are for rows and one is for the stores' write buffers. An Error
/// when the directory cannot be used.
Result<std::shared_ptr<StateDisk>> open_state_disk(const std::filesystem::path& directory, std::uint64_t memory_bytes);

}  // namespace weir
