// The resources that all tasks of a process share for state on disk: the stores' directory and the memory budget. Thread-safe.
#pragma once

#include <filesystem>
#include <memory>

#include <weir/base/result.hpp>
#include <weir/state/key_value_store.hpp>
#include <weir/state/memory_budget.hpp>
#include <weir/state/state_backend.hpp>

namespace weir {

struct StateDisk {
  /// `rows_bytes`: the memory for rows.
  StateDisk(std::unique_ptr<StoreFactory> disk, std::uint64_t rows_bytes) : stores(std::move(disk)), memory(rows_bytes) {}

  std::unique_ptr<StoreFactory> stores;
  MemoryBudget memory;
};

/// Returns the configured size, capped at 3/4 of the process's memory limit. The default is at most half the limit, or 1 GiB without one.
std::uint64_t state_memory_bytes(const StateBackend& backend);

/// Opens the directory for the stores, creating it if necessary. Rows get four fifths of the memory, and write buffers get the rest.
/// Returns an Error if the directory cannot be used.
Result<std::shared_ptr<StateDisk>> open_state_disk(const std::filesystem::path& directory, std::uint64_t memory_bytes);

}  // namespace weir
