// A node's settings for the cluster's backup. A value that contains secrets.
#pragma once

#include <chrono>
#include <string>

#include <weir/state/storage_location.hpp>

namespace weir {

struct BackupOptions {
  CheckpointStorage storage = {};  // the default for all jobs
  std::string key = {};            // encrypts everything but state; empty: secrets and tokens are left out
  std::chrono::milliseconds deletion_delay{};
};

}  // namespace weir
