// The later records of the large keys of one side of an interval join, each stored separately and ordered by time and arrival. The side's
// PagedJoinBuffer decides which records are here. With state in memory, this only restores them. Single-threaded.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include <weir/state/any_entry.hpp>
#include <weir/state/chunk_writer.hpp>
#include <weir/state/operator_state.hpp>
#include <weir/state/time_to_live.hpp>

namespace weir {

class OverflowEntries;

class JoinOverflow {
 public:
  using Place = std::pair<EventTime, std::uint64_t>;  // a record's time and sequence number
  template <class V>
  using Entry = TypedEntry<Place, V>;
  template <class V>
  static EntryType type_of() {
    return {ChunkWriter<Scoped<StateKey, Place>, Kept<V>>::schema, Entry<V>::make};
  }

  /// Declares the tables for the side with this name.
  JoinOverflow(OperatorState& state, const std::string& table, const EntryType& type);

  /// If false, no key has records here.
  bool is_used() const;
  void put(const StateKey& key, const AnyEntry& entry);
  /// Visits the key's records between two places, inclusive, in order. `visit` returns true if it has changed the entry.
  void scan(const StateKey& key, const std::pair<Place, Place>& range, const std::function<bool(AnyEntry&)>& visit);
  /// Visits and erases up to `count` of the key's records, from a place on.
  using Take = std::function<void(AnyEntry&)>;
  void take(const StateKey& key, const Place& first, std::size_t count, const Take& take);

  /// Records here are not read before their key gets another one, so checkpoints must store the next sequence number.
  std::uint64_t restored_number() const;
  void store_number(std::uint64_t next);

  /// With state in memory: visits the restored records and forgets them.
  void take_restored(const Take& take);

 private:
  OverflowEntries& entries_;
  std::vector<std::uint64_t>* numbers_ = nullptr;  // null with state in memory
};

}  // namespace weir
