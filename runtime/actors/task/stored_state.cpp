#include <weir/actors/stored_state.hpp>

#include <cstring>

#include <weir/coordination/nan_keys.hpp>
#include <weir/coordination/part_chains.hpp>
#include <weir/state/savepoint_storage.hpp>

namespace weir {
namespace {

constexpr std::uint64_t kReadAtOnceBytes = 16 << 20;  // of keyed state; more would be in memory twice for no gain

/// Whether a table is one in which sources and sinks name their files: everything else belongs to the job's own functions.
bool names_files(const StateChunk& chunk) {
  const bool of_all_tasks = chunk.kind == ChunkKind::Union;
  return chunk.kind == ChunkKind::Split ? chunk.table == "file"
                                        : of_all_tasks && (chunk.table == "splits" || chunk.table == "progress" || chunk.table == "parts");
}

/// The same texts, each where it is now.
Column moved_texts(const Column& texts, const MovedPaths& paths) {
  Column made;
  std::uint32_t begin = 0;
  for (std::size_t at = 0; at < texts.ends.size(); at += sizeof(std::uint32_t)) {
    std::uint32_t end = 0;
    std::memcpy(&end, texts.ends.data() + at, sizeof end);
    made.append_text(moved(paths, {reinterpret_cast<const char*>(texts.data.data()) + begin, end - begin}));
    begin = end;
  }
  return made;
}

Result<StoredState> load_from(const auto& store, const std::string& place, Manifest manifest) {
  auto job = assemble(manifest, [&](const ChunkId& chunk) -> Result<std::optional<Columns>> {
    const Result<std::vector<std::byte>> bytes = store.read(chunk);
    if (!bytes) return bytes.error();
    auto block = unpack(*bytes);
    if (!block) return Error{"chunk " + to_text(chunk) + ": " + block.error().message};
    return std::optional(std::move(block).or_throw());
  });
  if (!job) return job.error();
  StoredState state;
  state.place = place;
  state.job = std::move(job).or_throw();
  state.manifest = std::move(manifest);
  return state;
}

Result<StoredState> load_newest_from(const auto& store, const std::string& place, Reading reading) {
  StoredState state;
  auto newest = store.newest([&](const Manifest& manifest) -> Result<void> {
    if (reading != Reading::Whole && is_read_in_pieces(manifest)) {
      state.manifest = manifest;
      state.place = place;
      state.is_in_pieces = true;
      return reading == Reading::CheckedPieces ? store.check(manifest) : Result<void>();
    }
    auto loaded = load(store, manifest);
    if (!loaded) return loaded.error();
    state = std::move(loaded).or_throw();
    return {};
  });
  if (!newest) return newest.error();
  state.warnings = std::move(newest->warnings);
  return state;
}

}  // namespace

void move_paths(StoredJob& stored, const MovedPaths& paths) {
  if (paths.empty()) return;
  for (auto& [name, op] : stored.operators) {
    for (StoredTask& task : op.tasks) {
      for (StateChunk& chunk : task.chunks) {
        if (!names_files(chunk)) continue;
        for (Column& column : chunk.block.columns) {
          if (column.ends.size() > 0) column = moved_texts(column, paths);
        }
      }
    }
  }
}

Result<StoredJob> assemble(const Manifest& manifest, const ReadChunk& read) {
  StoredJob job;
  job.key_groups = manifest.key_groups;
  for (const OperatorParts& stored : manifest.operators) {
    StoredOperator& op = job.operators[stored.name];
    op.parallelism = stored.parallelism;
    for (const PartReference& part : stored.parts) {
      auto block = read(part.chunk);
      if (!block) return block.error();
      if (*block) job.add(stored.name, part, std::move(**block));
    }
    if (tells_nans_apart(manifest)) unite_nan_keys(stored.name, op);
  }
  return job;
}

bool is_read_in_pieces(const Manifest& manifest) {
  std::uint64_t bytes = 0;
  for (const OperatorParts& op : manifest.operators) {
    for (const PartReference& part : op.parts) bytes += is_keyed(part.kind) ? part.bytes : 0;
  }
  return !tells_nans_apart(manifest) && (bytes > kReadAtOnceBytes || has_tables_on_disk(manifest));
}

Result<StoredState> load(const CheckpointStore& store, Manifest manifest) {
  return load_from(store, store.directory(), std::move(manifest));
}

Result<StoredState> load(const SavepointReader& savepoint, Manifest manifest) {
  if (const Result<void> fetched = savepoint.prefetch(manifest); !fetched) return fetched.error();
  return load_from(savepoint, savepoint.place(), std::move(manifest));
}

Result<StoredState> load_newest(const CheckpointStore& store, Reading reading) {
  return load_newest_from(store, store.directory(), reading);
}

Result<StoredState> load_savepoint(const StorageLocation& location, Reading reading) {
  std::shared_ptr<const SavepointReader> savepoint;
  try {
    savepoint = std::make_shared<SavepointReader>(location);
  } catch (const Failure& failure) {
    return Error{failure.what()};
  }
  auto state = load_newest_from(*savepoint, location.url, reading);
  if (state && state->is_in_pieces) {
    state->savepoint = {savepoint, savepoint->local_store()};
    state->reader = std::move(savepoint);
  }
  if (!state || state->manifest) return state;
  return Error{location.url + " holds no complete checkpoint to start from; name a savepoint, or start without one"};
}

}  // namespace weir
