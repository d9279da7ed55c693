// Collects the changes of an OverflowTable for its change log. Puts and erasures alternate, but a chunk has only one kind, so this class
// keeps the last change of each key, whose order no longer matters. Single-threaded.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include <weir/state/page_codec.hpp>
#include <weir/state/slot_index.hpp>

namespace weir {

class OverflowChanges {
 public:
  /// An empty value erases the key.
  void add(std::string_view key, std::string_view value);
  bool is_full() const;
  /// Sends the changes as chunks of the codec's table, and forgets them.
  void send(const PageCodec& codec, const ChunkSink& sink);

 private:
  struct Change {
    std::size_t at = 0;  // the offset of the key in bytes_; the value follows it
    std::size_t key_bytes = 0;
    std::size_t value_bytes = 0;
  };

  std::string_view key_of(const Change& change) const { return std::string_view(bytes_).substr(change.at, change.key_bytes); }

  std::string bytes_;
  std::vector<Change> changes_;
  SlotIndex by_key_;
};

}  // namespace weir
