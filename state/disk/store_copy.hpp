// Local recovery. At each checkpoint, a table on disk copies its store with hard links and records the copy's id in the checkpoint. A task
// that is restored on the same machine, with the same key groups and row format, opens that copy instead of reading the table's chunks.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <weir/record/record.hpp>
#include <weir/state/table.hpp>

namespace weir {

struct StoreCopy {
  std::string table;
  std::uint64_t form = 0;  // a hash of the key groups and the row format
  std::uint64_t id = 0;
};

/// The name of the table in which an operator records its copies.
inline constexpr const char* kStoreCopies = "~disk copies";

StateChunk chunk_of(const StoreCopy& copy);
std::vector<StoreCopy> copies_in(const StateChunk& chunk);

}  // namespace weir
