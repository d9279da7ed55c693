// A checkpoint read back into memory: its manifest and every operator's chunks, ready to be dealt out to tasks.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include <weir/base/moved_paths.hpp>
#include <weir/coordination/restore.hpp>
#include <weir/state/checkpoint_store.hpp>
#include <weir/state/storage_location.hpp>

namespace weir {

class SavepointReader;

/// The rows of a chunk; nothing where they are of no interest here.
using ReadChunk = std::function<Result<std::optional<Columns>>(const ChunkId&)>;

/// What a manifest names, dealt out by operator and task.
Result<StoredJob> assemble(const Manifest& manifest, const ReadChunk& read);

/// Tells the state where the files are that it names: those that sources read and sinks write. No operator knows of it. Only what
/// operators keep as lists is changed, such as how far each file was read: what is kept by key is made of the user's records.
void move_paths(StoredJob& stored, const MovedPaths& paths);

struct StoredState {
  std::optional<Manifest> manifest;   // empty: no checkpoint yet
  StoredJob job;
  std::string place;                  // the directory it was read from
  std::vector<std::string> warnings;  // about corrupt newer checkpoints
  bool is_in_pieces = false;          // `job` is empty: see Attempt::restore()
  std::shared_ptr<const CheckpointStore> savepoint = {};  // the store of `reader`, if that is local
  std::shared_ptr<const SavepointReader> reader = {};     // to read such pieces from; owned with copies of this
};

/// Whether its keyed state is large, or was on disk and may still be there.
bool is_read_in_pieces(const Manifest& manifest);

/// What becomes of such a checkpoint.
enum class Reading : std::uint8_t {
  Whole,
  Pieces,         // nothing is read yet, so damage shows later
  CheckedPieces,  // all is read once, and dropped
};

/// The newest intact checkpoint of a store. Every chunk is read once: reading checks it.
Result<StoredState> load_newest(const CheckpointStore& store, Reading reading = Reading::Whole);

/// The newest checkpoint in a directory that was named as a savepoint; its manifest names the job. An Error where none is complete.
Result<StoredState> load_savepoint(const StorageLocation& location, Reading reading = Reading::Whole);

/// One checkpoint, such as a savepoint's.
Result<StoredState> load(const CheckpointStore& store, Manifest manifest);
Result<StoredState> load(const SavepointReader& savepoint, Manifest manifest);

}  // namespace weir
