// What a checkpoint keeps of a split: how far it was read, and what tells its file from others.
#pragma once

#include <cstdint>
#include <string>

#include <weir/dataflow/followed_splits.hpp>
#include <weir/dataflow/source.hpp>

namespace weir {

/// Checkpoints of an older Weir have the first three fields.
struct SplitRecord {
  static constexpr std::uint64_t kHeadBytes = 4096;  // enough to go beyond what files of one kind have in common

  std::string split;  // its name at the time
  SplitPosition position;
  bool ended = false;
  std::uint64_t device = 0;  // this and what follows: of a followed split
  std::uint64_t inode = 0;
  std::uint64_t head_bytes = 0;  // the first ones, which head_hash is of
  std::uint64_t head_hash = 0;
  std::uint64_t tail_end = 0;  // of the bytes that tail_hash is of; 0: none
  std::uint64_t tail_hash = 0;
  std::int64_t version = 0;  // that it had when these hashes were last compared
  std::int64_t born_ns = 0;

  /// Then any file that has its name may be a longer copy of it.
  friend bool is_blank(const SplitRecord& record) { return record.position.offset == 0 && record.head_bytes == 0; }
};
WEIR_LAZY_RECORD(SplitRecord, split, position, ended, device, inode, head_bytes, head_hash, tail_end, tail_hash, version, born_ns);

inline bool in_one_place(const SplitRecord& record, const FoundSplit& now) {
  return record.device == now.device && record.inode == now.inode;
}

/// Whether a file has the first and last bytes that were read of a split.
inline bool has_bytes_of(const SplitRecord& record, FollowedSplits& files, const FoundSplit& now) {
  // Splits that take turns are asked at each turn.
  if (now.version > 0 && now.version == record.version && in_one_place(record, now)) return true;
  return (record.head_bytes == 0 || files.hash_of_head(now.name, record.head_bytes) == record.head_hash) &&
         (record.tail_end == 0 || files.hash_before(now.name, record.tail_end) == record.tail_hash);
}

}  // namespace weir
