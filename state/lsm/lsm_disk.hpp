// Creates LSM stores, their copies and logs in one directory, which other processes may share.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>

#include <weir/state/key_value_store.hpp>

namespace weir::lsm {

struct DiskOptions {
  std::filesystem::path directory;
  std::uint64_t memory_bytes = 0;            // for the write buffers of all stores together
  std::uint64_t least_file_bytes = 4 << 20;  // the minimum size of a compaction's output files
};

/// Creates the directory if necessary, and deletes the stores that killed processes left there. Throws Failure.
std::unique_ptr<StoreFactory> open_disk(const DiskOptions& options);

}  // namespace weir::lsm
