// The keyed state of a Python function. Python holds the objects of recently used keys, as a write-back cache of the tables, so that a model
// or a large map is not serialized for every batch. Both sides number the cached keys in the order in which they were loaded.
//
//   loaded keys := count, the key's columns, value*           part of every call; see keyed_python.cpp
//   value       := for each key a byte that says whether it has one, and a column
//
// These events (python_channel.hpp) manage the cache:
//
//   "cache"               answer := 1          The package of 0.17 answers nothing, and returns the values of all keys with each call.
//   "store", number[]     answer := value*
//   "retain", number[]    Python drops all other keys, and renumbers these from 0.
//
// The size of an object is known only when it is written back. So once the Python process has grown by the size of the cache, modified keys
// are also written back between checkpoints, whenever their growth so far suggests that the cache is full.
//
// The class declares its tables, and borrows the context and the channel. Not thread-safe.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include <weir/rows/expiring_table.hpp>
#include <weir/rows/python_function.hpp>

namespace weir::rows {

/// The annotation with the types that a reader of savepoints needs, as packed_columns(): a ROW with the key's columns, and then for each
/// value its table, as a ROW with that one field.
inline constexpr const char* kPythonStateTypes = "~disk about python types";

class CachedState {
 public:
  CachedState(OperatorContext& context, PythonChannel& channel, Partitioning names, Fields key_fields, PythonState spec);

  /// Precedes each call. The first time, it waits until Python has started and has opened the function.
  void connect();
  /// Begins a call for these keys, which may repeat. Writes the keys that Python must load, and returns the number of each given key.
  RowNumbers begin_call(std::span<const RowKey> keys, MessageWriter& question);
  /// Reads the values in the answer to a call, if it has any.
  void read_values(MessageReader& answer);
  /// Reads the end of the answer. Evicts keys if the cache is full, which invalidates their numbers.
  void end_call(MessageReader& answer);

  std::size_t size() const { return entries_.size(); }
  RowKey key(std::uint32_t number) const { return {entries_[number].hash, entries_[number].key}; }
  Vectors key_columns(std::span<const std::uint32_t> numbers) const;

  /// Brings the tables up to date. The keys stay cached.
  void write_back();
  /// Call it from on_processing_time().
  void expire(ProcessingTime now);

 private:
  struct Entry {
    std::string key;
    std::uint64_t hash = 0;
    std::size_t bytes = 0;        // its serialized size when it was last loaded or stored
    std::uint64_t last_call = 0;  // 0 if the key has been loaded again under another number
    ProcessingTime last_use = {};
    bool is_modified = false;
  };

  void drop_expired(std::span<const RowKey> keys);
  void load(const RowNumbers& numbers, MessageWriter& question);
  void write_back(std::span<const std::uint32_t> numbers);
  void store(std::span<const std::uint32_t> numbers, MessageReader& answer);
  void evict();
  void retain(const RowNumbers& numbers);
  void resize(Entry& entry, std::size_t bytes);
  std::vector<RowKey> keys_of(std::span<const std::uint32_t> numbers) const;

  OperatorContext& context_;
  PythonChannel& channel_;
  Fields key_fields_;
  PythonState spec_;
  std::deque<ExpiringTable> tables_;  // one for each value
  std::optional<Duration> shortest_ttl_;
  bool python_caches_ = false;
  std::deque<Entry> entries_;                                    // by number
  std::unordered_map<std::string_view, std::uint32_t> numbers_;  // borrows the keys of the entries
  std::size_t bytes_ = 0;                                        // of all entries
  std::size_t limit_bytes_;                                      // more than configured while the keys of one call exceed that
  std::uint64_t calls_ = 0;
  std::size_t uses_ = 0;      // rows and timers since the last write-back
  std::size_t max_uses_ = 1;  // until the next one
  std::size_t new_keys_ = 0;  // keys without stored state since the last write-back
  std::size_t mean_entry_bytes_ = 0;
};

}  // namespace weir::rows
