// Logs the changes that a table has flushed since the last complete checkpoint; the next checkpoint writes them. The log is split at each
// barrier, and a segment is deleted once a complete checkpoint covers it, so a failed checkpoint loses nothing. Single-threaded.
#pragma once

#include <deque>
#include <memory>
#include <optional>

#include <weir/state/key_value_store.hpp>
#include <weir/state/page_codec.hpp>

namespace weir {

class ChangeLog {
 public:
  /// Borrows both arguments.
  ChangeLog(StoreFactory& disk, const PageCodec& codec) : disk_(disk), codec_(codec) {}

  void add(const StateChunk& chunk);
  /// Ends the current segment at this checkpoint's barrier. next() then reads from the start of the log up to here.
  void cut(std::uint64_t checkpoint);
  std::optional<StateChunk> next();
  /// Deletes the segments before that checkpoint's barrier.
  void drop_until(std::uint64_t checkpoint);
  void clear();
  std::uint64_t bytes() const;

 private:
  struct Part {
    std::unique_ptr<BlockLog> blocks;
    std::vector<ChunkKind> kinds = {};
    std::uint64_t bytes = 0;
    std::uint64_t checkpoint = 0;  // the checkpoint that ended the segment; 0 while it is open
  };

  StoreFactory& disk_;
  const PageCodec& codec_;
  std::deque<Part> parts_;
  std::size_t part_ = 0;  // with block_, the read position of next()
  std::size_t block_ = 0;
};

}  // namespace weir
