// Local recovery. At each checkpoint a table on disk has its store copied, by hard links, and notes the copy's id in the checkpoint. A task
// that is restored with the same keys and the same rows, on a machine that has that copy, opens it and reads nothing else of the table.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <weir/record/record.hpp>
#include <weir/state/table.hpp>

namespace weir {

struct StoreCopy {
  std::string table;
  std::uint64_t form = 0;  // a hash of the key groups and of what the store's bytes mean
  std::uint64_t id = 0;
};

/// Their name among an operator's tables.
inline constexpr const char* kStoreCopies = "~disk copies";

StateChunk chunk_of(const StoreCopy& copy);
std::vector<StoreCopy> copies_in(const StateChunk& chunk);

}  // namespace weir
