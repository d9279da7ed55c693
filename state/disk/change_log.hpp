// What a table has flushed since the last complete checkpoint, in order: the next checkpoint's changes. It is cut at each barrier, and a part
// goes once a complete checkpoint covers it; so a checkpoint that fails costs only that its changes are written again. One thread.
#pragma once

#include <deque>
#include <memory>
#include <optional>

#include <weir/state/cold_store.hpp>
#include <weir/state/page_codec.hpp>

namespace weir {

class ChangeLog {
 public:
  /// Borrows both.
  ChangeLog(ColdDisk& disk, const PageCodec& codec) : disk_(disk), codec_(codec) {}

  void add(const StateChunk& chunk);
  /// All so far lies before this checkpoint's barrier. next() begins anew, and ends here.
  void cut(std::uint64_t checkpoint);
  std::optional<StateChunk> next();
  /// Drops what lies before that checkpoint's barrier.
  void drop_until(std::uint64_t checkpoint);
  void clear();
  std::uint64_t bytes() const;

 private:
  struct Part {
    std::unique_ptr<ColdLog> blocks;
    std::vector<ChunkKind> kinds = {};
    std::uint64_t bytes = 0;
    std::uint64_t checkpoint = 0;  // at which it was cut; 0: it is open
  };

  ColdDisk& disk_;
  const PageCodec& codec_;
  std::deque<Part> parts_;
  std::size_t part_ = 0;  // this and the next: where next() goes on
  std::size_t block_ = 0;
};

}  // namespace weir
