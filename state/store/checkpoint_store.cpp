#include <weir/state/checkpoint_store.hpp>

#include <algorithm>
#include <iterator>
#include <limits>
#include <utility>

#include <sys/mman.h>
#include <unistd.h>

#include <weir/base/bytes.hpp>
#include <weir/state/big_endian.hpp>
#include <weir/state/chunk_lease.hpp>
#include <weir/state/live_chunks.hpp>
#include <weir/state/lmdb_environment.hpp>
#include <weir/state/store_copy.hpp>
#include <weir/state/store_layout.hpp>
#include <weir/state/store_lock.hpp>

namespace weir {
namespace {

constexpr std::uint64_t kLast = std::numeric_limits<std::uint64_t>::max();
// Removed in one transaction; bounds the list of freed pages, which LMDB stores as one value, to 128 KiB.
constexpr std::size_t kDropBytes = 64ULL << 20;
constexpr std::size_t kDropChunks = 4096;
constexpr std::size_t kSeal = sizeof(std::uint64_t);  // bytes of a stored value's checksum

/// The reference to a part list has the size of its members.
bool has_size_of(const PartReference& part, std::size_t bytes) { return is_part_list(part.chunk) || bytes == part.bytes; }

bool share_nothing(const Manifest& one, const Manifest& other) {
  const auto chunks = chunks_of({&one, 1});
  return std::ranges::none_of(chunks_of({&other, 1}), [&](const ChunkId& id) { return std::ranges::binary_search(chunks, id); });
}

/// Whether the newer has dropped keyed chunks of the older, as the sweep of a table on disk does. In time it will have none of them.
bool is_swept(const Manifest& newer, const Manifest& older) {
  const auto chunks = chunks_of({&newer, 1});
  const auto is_dropped = [&](const PartReference& part) { return is_keyed(part.kind) && !std::ranges::binary_search(chunks, part.chunk); };
  return std::ranges::any_of(older.operators, [&](const OperatorParts& op) {
    return std::ranges::count(op.parts, kStoreCopies, &PartReference::table) > 0 && std::ranges::any_of(op.parts, is_dropped);
  });
}

/// Pages of the file that were read count as the process's memory until they are given back. The page cache keeps them.
void unmap_pages(std::span<const std::byte> mapped) {
  const auto page = static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
  const std::size_t before = -reinterpret_cast<std::uintptr_t>(mapped.data()) % page;
  if (mapped.size() < before + page) return;
  ::madvise(const_cast<std::byte*>(mapped.data()) + before, (mapped.size() - before) / page * page, MADV_DONTNEED);
}

/// What is wrong with one part of a manifest; empty when nothing is.
Result<std::string> check_part(const LmdbTransaction& transaction, const PartReference& part) {
  const std::string key = key_of(part.chunk);
  auto value = transaction.get(key);
  if (!value.ok()) return value.error();
  if (!value->has_value()) return std::string("missing");
  const Sealed sealed = open_sealed(key, **value);
  if (!sealed.intact()) return mismatch(sealed);
  if (has_size_of(part, sealed.content.size())) return std::string();
  return "expected " + std::to_string(part.bytes) + " bytes, found " +
         std::to_string(sealed.content.size());
}

}  // namespace

CheckpointStore::CheckpointStore(std::filesystem::path directory, std::unique_ptr<StoreLock> lock,
                                 std::unique_ptr<LmdbEnvironment> environment)
    : directory_(std::move(directory)),
      lock_(std::move(lock)),
      environment_(std::move(environment)),
      leases_(std::make_unique<ChunkLeases>()) {}

CheckpointStore::~CheckpointStore() = default;

Result<void> CheckpointStore::write(std::span<const Chunk> chunks, Durability durability) {
  for (const Chunk& chunk : chunks) {
    WEIR_CHECK(!complete(chunk.id.checkpoint), "a chunk comes after its checkpoint is complete",
               to_text(chunk.id));
  }
  return put_chunks(chunks, durability);
}

Result<void> CheckpointStore::write_copies(std::span<const Chunk> chunks) {
  live_.reset();
  return put_chunks(chunks, Durability::Now);
}

Result<void> CheckpointStore::put_chunks(std::span<const Chunk> chunks, Durability durability) {
  WEIR_CHECK(access_ == StoreAccess::ReadWrite, "a store opened for reading is written to", directory_);
  std::vector<const Chunk*> ordered;  // neighbours on disk, and few page splits
  for (const Chunk& chunk : chunks) ordered.push_back(&chunk);
  std::stable_sort(ordered.begin(), ordered.end(), [](auto* a, auto* b) { return a->id < b->id; });
  return environment_->write(durability, [&](LmdbTransaction& transaction) -> Result<void> {
    for (const Chunk* chunk : ordered) {
      leases_->revoke(chunk->id);
      if (auto put = put_sealed(transaction, key_of(chunk->id), chunk->bytes); !put.ok())
        return put;
    }
    return {};
  });
}

Result<Manifest> CheckpointStore::share_of(const Manifest& manifest) const {
  return environment_->read([&](const LmdbTransaction& transaction) -> Result<Manifest> {
    Manifest share = manifest;
    for (OperatorParts& op : share.operators) {
      std::vector<PartReference> held;
      for (PartReference& part : op.parts) {
        auto value = transaction.get(key_of(part.chunk));
        if (!value.ok()) return value.error();
        if (value->has_value() && has_size_of(part, (*value)->size() - kSeal)) held.push_back(std::move(part));
      }
      op.parts = std::move(held);
    }
    return share;
  });
}

Result<void> CheckpointStore::commit(const Manifest& manifest) {
  WEIR_CHECK(access_ == StoreAccess::ReadWrite, "a store opened for reading is written to",
             directory_);
  WEIR_CHECK(manifest.job == identity_.job, "a manifest of another job", manifest.job,
             identity_.job);
  WEIR_CHECK(complete_.empty() || manifest.checkpoint > complete_.back(),
             "checkpoints complete out of order", manifest.checkpoint, complete_.back());
  if (auto there = environment_->present(); !there.ok()) return there;
  const auto encoded = encode(manifest);
  auto done =
      environment_->write(Durability::Now, [&](LmdbTransaction& transaction) -> Result<void> {
        for (const OperatorParts& operator_parts : manifest.operators) {
          for (const PartReference& part : operator_parts.parts) {
            auto value = transaction.get(key_of(part.chunk));
            if (!value.ok()) return value.error();
            if (!value->has_value() || !has_size_of(part, (*value)->size() - kSeal)) {
              return Error{"checkpoint " + std::to_string(manifest.checkpoint) +
                           " cannot complete: chunk " + to_text(part.chunk) + " of operator " +
                           operator_parts.name + " is not stored as " + std::to_string(part.bytes) +
                           " bytes"};
            }
          }
        }
        return put_sealed(transaction, manifest_key(manifest.checkpoint), encoded);
      });
  if (done.ok()) complete_.push_back(manifest.checkpoint);
  return done;
}

std::vector<std::uint64_t> CheckpointStore::checkpoints() const {
  return {complete_.rbegin(), complete_.rend()};
}

bool CheckpointStore::complete(std::uint64_t checkpoint) const {
  return std::binary_search(complete_.begin(), complete_.end(), checkpoint);
}

Result<Manifest> CheckpointStore::manifest(std::uint64_t checkpoint) const {
  if (!complete(checkpoint)) {
    return Error{"there is no checkpoint " + std::to_string(checkpoint) + " in " +
                 directory_.string()};
  }
  auto manifest = environment_->read([&](const LmdbTransaction& transaction) -> Result<Manifest> {
    auto content = get_sealed(transaction, manifest_key(checkpoint), "its manifest");
    if (!content.ok()) return content.error();
    return decode_manifest(*content);
  });
  if (manifest.ok()) return manifest;
  return Error{"checkpoint " + std::to_string(checkpoint) + " is corrupt: " + manifest.error().message};
}

Result<void> CheckpointStore::check(const Manifest& manifest) const {
  std::size_t number = 0;
  for (const OperatorParts& operator_parts : manifest.operators) {
    for (const PartReference& part : operator_parts.parts) {
      const auto problem = environment_->read([&](const LmdbTransaction& transaction) { return check_part(transaction, part); });
      if (!problem.ok()) return problem.error();
      if (!problem->empty()) {
        return Error{"part " + std::to_string(number) + " (chunk " + to_text(part.chunk) + " of operator " + operator_parts.name + "), " +
                     *problem};
      }
      ++number;
    }
  }
  return {};
}

Result<Restorable> CheckpointStore::newest() const {
  return newest([&](const Manifest& manifest) { return check(manifest); });
}

Result<Restorable> CheckpointStore::newest(const Take& take) const {
  Restorable restorable{.manifest = {}, .warnings = warnings_};
  std::vector<std::string> problems;
  for (const std::uint64_t checkpoint : checkpoints()) {
    const std::string number = std::to_string(checkpoint);
    auto found = manifest(checkpoint);
    const Result<void> taken = found.ok() ? take(*found) : Result<void>();
    if (found.ok() && taken.ok()) {
      for (const std::string& problem : problems)
        restorable.warnings.push_back(problem + "; restoring " + number);
      restorable.manifest = std::move(found).value();
      return restorable;
    }
    problems.push_back(found.ok() ? "checkpoint " + number + " is corrupt: " + taken.error().message
                                  : found.error().message);
  }
  if (problems.empty()) return restorable;
  std::string message = "no checkpoint in " + directory_.string() + " can be restored";
  for (const std::string& problem : problems) message += "; " + problem;
  return Error{message};
}

Result<std::vector<std::byte>> CheckpointStore::read(const ChunkId& id) const {
  return environment_->read([&](const LmdbTransaction& transaction) -> Result<std::vector<std::byte>> {
    auto content =
        get_sealed(transaction, key_of(id), "chunk " + to_text(id) + " in " + directory_.string());
    if (!content.ok()) return content.error();
    std::vector<std::byte> bytes(content->begin(), content->end());
    unmap_pages(*content);
    return bytes;
  });
}

Result<std::uint64_t> CheckpointStore::append_to(std::string& bytes, const ChunkId& id) const {
  return environment_->read([&](const LmdbTransaction& transaction) -> Result<std::uint64_t> {
    auto content = get_sealed(transaction, key_of(id), "chunk " + to_text(id) + " in " + directory_.string());
    if (!content.ok()) return content.error();
    bytes += as_text(*content);
    std::string_view seal = as_text({content->data() - kSeal, kSeal});
    unmap_pages(*content);
    return take_big_endian<std::uint64_t>(seal);
  });
}

std::optional<std::uint64_t> CheckpointStore::checksum_of(const ChunkId& id) const {
  const auto found = environment_->read([&](const LmdbTransaction& transaction) -> Result<std::uint64_t> {
    const auto value = transaction.get(key_of(id));
    if (!value.ok() || !value->has_value() || (*value)->size() < kSeal) return Error{};
    std::string_view seal = as_text(**value);
    return take_big_endian<std::uint64_t>(seal);
  });
  return found ? std::optional(*found) : std::nullopt;
}

Result<ChunkLeasePtr> CheckpointStore::lease(const ChunkId& id) const {
  return leases_->grant(*environment_, id, "chunk " + to_text(id) + " in " + directory_.string());
}

bool CheckpointStore::has_leases() const { return !leases_->empty(); }

Result<void> CheckpointStore::retain(std::size_t count) {
  WEIR_CHECK(count > 0, "a store must retain at least one checkpoint");
  if (live_ || std::ranges::any_of(pinned_, is_part_list)) return retain_with_lists(count);
  std::vector<Manifest> kept;  // newest first
  std::vector<std::uint64_t> dropped;
  // One damaged base chunk spoils all checkpoints that build on it: who keeps several keeps one that does not.
  bool has_independent = count == 1;
  std::optional<Manifest> ripening;  // the oldest that is to become independent
  for (const std::uint64_t checkpoint : checkpoints()) {
    // A manifest that cannot be read can restore nothing, so it does not count.
    const bool wanted = kept.size() < count || !has_independent;
    auto found = wanted ? manifest(checkpoint) : Result<Manifest>(Error{});
    if (found.ok() && has_part_lists(*found)) return retain_with_lists(count);
    const bool independent = found.ok() && !kept.empty() && share_nothing(kept.front(), *found);
    if (found.ok() && (kept.size() < count || independent)) {
      kept.push_back(std::move(found).value());
      has_independent |= independent;
    } else if (found.ok() && is_swept(kept.front(), *found)) {
      if (ripening) dropped.push_back(ripening->checkpoint);
      ripening = std::move(found).value();
    } else {
      dropped.push_back(checkpoint);
    }
  }
  if (ripening) kept.push_back(std::move(*ripening));
  if (kept.empty()) return {};
  if (auto done = drop_manifests(dropped); !done.ok()) return done;
  std::vector<ChunkId> needed = chunks_of(kept);
  needed.insert(needed.end(), pinned_.begin(), pinned_.end());
  if (!pinned_.empty()) std::ranges::sort(needed);
  return drop_chunks(0, kept.front().checkpoint, [&](const ChunkId& id) { return std::ranges::binary_search(needed, id); });
}

Result<void> CheckpointStore::retain_with_lists(std::size_t count) {
  constexpr std::uint64_t kPins = 0;  // as an owner; no checkpoint has this number
  if (complete_.empty()) return {};
  std::unique_ptr<LiveChunks> live = std::move(live_);  // after a failure, the next call counts again
  if (!live) {
    live = std::make_unique<LiveChunks>([this](const ChunkId& list) -> Result<std::vector<PartReference>> {
      const auto bytes = read(list);
      if (bytes) return decode_part_list(list, *bytes);
      if (checksum_of(list)) return bytes.error();
      return std::vector<PartReference>();
    });
  }
  std::vector<std::uint64_t> dropped;
  std::size_t kept = 0;
  std::uint64_t first_unvisited = 0;
  for (const std::uint64_t checkpoint : checkpoints()) {
    if (live->has_owner(checkpoint)) {
      first_unvisited = std::max(first_unvisited, checkpoint + 1);
    } else if (kept < count) {
      const auto found = manifest(checkpoint);
      if (found) live->hold(checkpoint, chunks_of({&*found, 1}));
      else if (kept == 0) return found.error();
    }
    if (!live->has_owner(checkpoint) || ++kept > count) dropped.push_back(checkpoint);
  }
  live->hold(kPins, pinned_);
  for (const std::uint64_t checkpoint : dropped) live->release(checkpoint);
  Result<void> done = drop_manifests(dropped);
  if (done) done = erase_chunks(live->take_garbage());
  if (done) done = drop_chunks(first_unvisited, complete_.back(), [&](const ChunkId& id) { return live->needs(id); });
  if (done && !live->has_corrupt_lists()) live_ = std::move(live);
  return done;
}

Result<void> CheckpointStore::erase_chunks(std::span<const ChunkId> chunks) {
  for (std::size_t erased = 0; !chunks.empty(); chunks = chunks.subspan(erased)) {
    auto done = environment_->shrink([&](LmdbTransaction& transaction) -> Result<void> {
      std::size_t bytes = 0;
      for (erased = 0; erased < std::min(chunks.size(), kDropChunks) && bytes < kDropBytes; ++erased) {
        const std::string key = key_of(chunks[erased]);
        const auto value = transaction.get(key);
        if (!value.ok()) return value.error();
        if (!value->has_value()) continue;
        bytes += (*value)->size();
        leases_->revoke(chunks[erased]);
        if (auto gone = transaction.erase(key); !gone.ok()) return gone;
      }
      return {};
    });
    if (!done.ok()) return done;
  }
  return {};
}

Result<void> CheckpointStore::drop(std::uint64_t checkpoint) {
  return complete(checkpoint) ? Result<void>() : drop_chunks(checkpoint, checkpoint, {});
}

Result<void> CheckpointStore::rewind_to(std::uint64_t checkpoint) {
  WEIR_CHECK(complete(checkpoint), "only a complete checkpoint can be gone back to", checkpoint);
  const auto newer = std::upper_bound(complete_.begin(), complete_.end(), checkpoint);
  if (auto done = drop_manifests({newer, complete_.end()}); !done.ok()) return done;
  warnings_.clear();  // whoever goes on from here has been told
  return checkpoint == kLast ? Result<void>() : drop_chunks(checkpoint + 1, kLast, {});
}

Result<void> CheckpointStore::clear() {
  if (auto done = drop_manifests(checkpoints()); !done.ok()) return done;
  return drop_chunks(0, kLast, {});
}

Result<void> CheckpointStore::drop_manifests(const std::vector<std::uint64_t>& dropped) {
  WEIR_CHECK(access_ == StoreAccess::ReadWrite, "a store opened for reading is written to",
             directory_);
  if (dropped.empty()) return {};
  live_.reset();
  auto done = environment_->shrink([&](LmdbTransaction& transaction) -> Result<void> {
    for (const std::uint64_t checkpoint : dropped) {
      if (auto erased = transaction.erase(manifest_key(checkpoint)); !erased.ok()) return erased;
    }
    return {};
  });
  if (done.ok()) std::erase_if(complete_, [&](std::uint64_t checkpoint) { return std::ranges::count(dropped, checkpoint) > 0; });
  return done;
}

Result<void> CheckpointStore::drop_chunks(std::uint64_t first, std::uint64_t last, const std::function<bool(const ChunkId&)>& keep) {
  std::optional<std::string> resume = key_of({.checkpoint = first});
  while (resume) {
    const std::string from = *resume;
    auto done = environment_->shrink([&](LmdbTransaction& transaction) -> Result<void> {
      std::string key = from;
      std::size_t bytes = 0;
      std::size_t chunks = 0;
      while (bytes < kDropBytes && chunks < kDropChunks) {
        auto entry = transaction.at_or_after(key);
        if (!entry.ok()) return entry.error();
        const auto id = entry->has_value() ? chunk_of((*entry)->key) : std::nullopt;
        if (!id || id->checkpoint > last) {
          resume.reset();
          return {};
        }
        key = (*entry)->key;
        if (!keep || !keep(*id)) {
          bytes += (*entry)->value.size();
          ++chunks;
          leases_->revoke(*id);
          if (auto erased = transaction.erase(key); !erased.ok()) return erased;
        }
        key.push_back('\0');  // the next key there can be
      }
      resume = key;
      return {};
    });
    if (!done.ok()) return done;
  }
  return {};
}

}  // namespace weir
