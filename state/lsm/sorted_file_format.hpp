// The format of a sorted file: one change per key, in key order. The file never leaves its machine, so numbers use the native byte order.
//
//   file    := block+ padding line+ fence+ trailer
//   block   := change+ checksum                     see change_bytes.hpp
//   line    := 64 bytes of a Bloom filter           see filter_line.hpp
//   fence   := offset length key padding            one per block with its first key, then one with the last key
//
// A block's checksum covers the fences on both sides of it. A search ends between two fences that it has compared its key with, so
// damaged fences never lead to an intact block that lacks the key.
//
// The filter has every key, and the first kFilteredPrefixBytes of every longer key. Files of release 0.15 and earlier lack these prefixes,
// but they belong to paged tables, whose scans are never that narrow.
#pragma once

#include <cstdint>
#include <string_view>

#include <weir/base/hash.hpp>

namespace weir::lsm {

/// A random number, which is also the file's name.
using FileId = std::uint64_t;

/// A scan of keys that share this many bytes skips the runs without them. It covers the hashes of a large key and of one of its rows.
inline constexpr std::size_t kFilteredPrefixBytes = 16;

struct ChangeCounts {
  std::uint64_t bytes = 0;
  std::uint64_t changes = 0;
  std::uint64_t erasures = 0;  // erasures and merges are included in changes
  std::uint64_t merges = 0;

  ChangeCounts& operator+=(const ChangeCounts& more) {
    bytes += more.bytes;
    changes += more.changes;
    erasures += more.erasures;
    merges += more.merges;
    return *this;
  }
};

struct Fence {
  static constexpr std::size_t kBytesBeforeKey = sizeof(std::uint64_t) + 1;

  std::uint64_t offset = 0;
  std::string_view key;
};

struct FileTrailer {
  ChangeCounts counts;  // counts.bytes is the file's size
  std::uint64_t filter_offset = 0;
  std::uint64_t lines = 0;
  std::uint64_t blocks = 0;
  std::uint64_t fence_bytes = 0;
  std::uint64_t ends_checksum = 0;  // of the first and the last fence
  std::uint64_t checksum = 0;       // of the fields above

  std::uint64_t checksum_in(FileId file) const {
    constexpr std::uint64_t kFormat = 1;
    return hash_join(file + kFormat, hash_bytes({reinterpret_cast<const char*>(this), sizeof(FileTrailer) - sizeof checksum}));
  }
};

inline std::uint64_t checksum_between(FileId file, const Fence& before, const Fence& after, std::string_view bytes) {
  return hash_join(hash_join(hash_join(file + before.offset, hash_bytes(before.key)), hash_bytes(after.key)), hash_bytes(bytes));
}

}  // namespace weir::lsm
