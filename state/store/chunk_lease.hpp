// An upload reads chunks for as long as the network takes, and must not block the store or keep its free pages from being reused. LMDB
// keeps a large value in consecutive pages that do not move until the value is deleted or replaced. A lease tells where those pages are, so
// that they can be read without a transaction. The store revokes the lease before it frees them.
#pragma once

#include <atomic>
#include <map>
#include <optional>

#include <weir/base/file_range.hpp>
#include <weir/state/manifest.hpp>

namespace weir {

class LmdbEnvironment;

/// Thread-safe. It may outlive the store.
class ChunkLease {
 public:
  struct Content {
    std::string_view bytes;
    std::uint64_t checksum = 0;
    std::optional<FileRange> range = {};  // of the same bytes; empty for a small chunk, of which the lease has a copy
  };

  /// Reads and verifies the chunk. The result points into the lease or into `buffer`, which grows as needed.
  Result<Content> read(std::string& buffer) const;
  /// Fails if the lease was revoked. Call it after the last use of the range, which may then have had other content.
  Result<void> confirm() const;

 private:
  friend class ChunkLeases;

  std::string key_;
  std::string description_;
  std::string copy_;  // the sealed value, unless there is a range
  std::optional<FileRange> range_;
  std::atomic<bool> is_revoked_ = false;
};

/// Owned by the readers of the chunk.
using ChunkLeasePtr = std::shared_ptr<const ChunkLease>;

/// The leases of one store, whose thread it uses. The destructor revokes them.
class ChunkLeases {
 public:
  ChunkLeases() = default;
  ~ChunkLeases();
  ChunkLeases(const ChunkLeases&) = delete;
  ChunkLeases& operator=(const ChunkLeases&) = delete;

  /// `description` names the chunk in messages.
  Result<ChunkLeasePtr> grant(const LmdbEnvironment& environment, const ChunkId& id, const std::string& description);
  void revoke(const ChunkId& id);
  bool empty() const;

 private:
  std::shared_ptr<const Descriptor> file_;  // owned with the leases
  std::map<ChunkId, std::weak_ptr<ChunkLease>> granted_;
  std::size_t size_after_cleanup_ = 0;
};

}  // namespace weir
