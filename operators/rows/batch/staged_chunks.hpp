// The chunks of a checkpoint that wait until all of it has been read, since only its last part says which of them are still needed. They move
// to a spill file when memory is short. Not thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include <weir/rows/spill_file.hpp>
#include <weir/rows/vector.hpp>
#include <weir/state/operator_state.hpp>

namespace weir::rows {

/// The checkpoint format of RowSegments and StoredGroups. The id of a chunk is `task << 32 | number`.
///
///   chunk := (task, number, (column*))*
struct RowChunkFormat {
  std::string table;
  Fields fields;

  Schema schema() const;
  StateChunk encode(std::uint64_t id, const Vectors& columns, std::size_t size) const;
  /// These two throw Failure if the chunk has incompatible columns.
  std::uint64_t id_of(const StateChunk& chunk) const;
  Vectors decode(const StateChunk& chunk) const;
};

class StagedChunks {
 public:
  explicit StagedChunks(StateScope scope) : scope_(std::move(scope)) {}

  /// Replaces an earlier chunk with the same id.
  void add(std::uint64_t id, const StateChunk& chunk);
  /// Removes a chunk and returns it, if there is one with this id.
  std::optional<StateChunk> take(std::uint64_t id);

 private:
  struct Staged {
    StateChunk chunk;
    std::optional<SpillFile::Extent> extent;  // of the chunk's block, unless the chunk has it
  };

  StateScope scope_;
  std::map<std::uint64_t, Staged> chunks_;
  std::size_t bytes_ = 0;
  std::unique_ptr<SpillFile> file_;
};

}  // namespace weir::rows
