// Runs the job kafka_copy as people run programs, and looks at what it has written: of each key the counts 1, 2, 3 … once.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "kafka/topic.hpp"
#include "support/process.hpp"

namespace weir::testing {

/// Messages with the numbers from `first` on, dealt out to partitions.
std::vector<TestMessage> numbered(std::int64_t first, std::int64_t count, int partitions);

/// The program with its options; what it prints goes to DIRECTORY/printed.
Process start_copy(const std::string& broker, const std::string& topic, const std::filesystem::path& directory,
                   const std::vector<std::string>& more = {});

/// Checks that the numbers from 0 on are there, so many, each once and counted once.
void check_copied(const std::filesystem::path& directory, std::int64_t count);

/// Returns when readers find so many rows.
void await_rows(const std::filesystem::path& directory, std::int64_t rows);

}  // namespace weir::testing
