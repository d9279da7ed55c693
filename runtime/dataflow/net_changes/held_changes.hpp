// The changes that a keyed sink has not received yet, reduced to the newest one of each key. They are keyed state, so they are
// checkpointed incrementally, move at a rescale, and spill to disk. They are released in the order of their arrival, because a row can take
// over a unique value of another one.
//
//   "held changes":  (key, 0) -> the newest change of the key
//                    (key, sequence) -> an earlier write, if the history is kept
//
// Not thread-safe. The state must not be used after this object is destroyed.
#pragma once

#include <cstdint>
#include <optional>
#include <queue>
#include <span>
#include <vector>

#include <weir/dataflow/change_codec.hpp>
#include <weir/state/entry_slots.hpp>
#include <weir/state/operator_state.hpp>

namespace weir {

class HeldChanges {
 public:
  enum class History : std::uint8_t { Dropped, Kept };
  enum class Until : std::uint8_t { End, FirstDeletion };

  HeldChanges(OperatorState& state, std::int64_t last_sequence);
  HeldChanges(const HeldChanges&) = delete;
  HeldChanges& operator=(const HeldChanges&) = delete;

  /// Prepares the lookups of a batch, given the key group of each change. The next two functions take an index into these changes.
  void prepare(std::span<const KeyChange> changes, std::span<const KeyGroup> groups);
  struct Arrival {
    KeyChange::Kind kind;
    EventTime time;
    std::string_view row;
  };
  /// Returns the approximate number of bytes by which the state has grown.
  std::size_t add(std::size_t index, const Arrival& arrival, History history);
  void forget(std::size_t index);

  /// Makes the present changes due. A key that changes again before it is taken waits for the next release.
  void begin_release(Until until);
  bool is_releasing() const { return due_sequence_ != 0; }
  /// Removes the next due changes, with bounded work. The result can be empty although the release continues.
  std::vector<HeldChange> take(std::size_t max_changes);

  /// For state on disk, it can be false until the next release although nothing is held.
  bool empty() const;
  std::int64_t last_sequence() const { return last_sequence_; }
  /// Whether a deletion has cancelled an insertion since the task began.
  bool has_omitted_deletion() const { return has_omitted_deletion_; }

 private:
  using EntryKey = Scoped<StateKey, std::int64_t>;
  struct Due {
    std::int64_t sequence = 0;
    std::uint64_t hash = 0;  // of its EntryKey

    bool operator<(const Due& other) const { return sequence > other.sequence; }
  };

  const Due* earliest_in_memory() const;
  Due pop_earliest();
  void prefetch_next();
  std::optional<HeldChange> remove(Due due);
  void end_release();

  StateTable<EntryKey, HeldChange>& table_;
  const std::uint32_t groups_;
  std::int64_t last_sequence_;
  bool has_omitted_deletion_ = false;
  std::vector<EntryKey> keys_;  // of the prepared batch
  std::vector<Lookup> lookups_;
  EntryKey removed_key_;          // reuses its memory
  std::size_t loaded_bytes_ = 0;  // of rows, since take() began

  // Of the release in progress. An element can be listed twice, or refer to a change that has been replaced.
  std::int64_t due_sequence_ = 0;
  Until until_ = Until::End;
  std::vector<Due> resident_;        // at its start; the earliest is last
  std::priority_queue<Due> loaded_;  // from disk since then, or moved into the history
};

}  // namespace weir
