// What the state handles of one function share: where its keys have their rows, and the clock. A handle is a borrowed pointer to
// a cell, which is the state behind it for all keys of the task.
#pragma once

#include <algorithm>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <weir/base/result.hpp>
#include <weir/state/key_rows.hpp>
#include <weir/state/operator_state.hpp>
#include <weir/state/time_to_live.hpp>

namespace weir {

class CollectionTable;
class LargeCollections;
struct EntryType;

/// A resource.
class CellContext {
 public:
  /// `clock` tells processing time.
  CellContext(OperatorState& state, std::function<ProcessingTime()> clock);
  CellContext(const CellContext&) = delete;
  CellContext& operator=(const CellContext&) = delete;

  OperatorState& state() { return state_; }
  KeyRows& rows() const { return *rows_; }

  /// Declares a table that has a part in the rows.
  template <class Table>
  Table& table(const std::string& name, const StateOptions& options = {}) {
    declare_time_to_live(state_, name, options, clock_);
    auto made = std::make_unique<Table>(name, state_.scope(), rows_);
    made->paging.by = PageBy::Group;
    made->paging.has_dues = options.time_to_live.has_value();
    Table& table = state_.declare_large(name, std::move(made));
    if (state_.scope().disk != nullptr) large_.push_back(&table);
    return table;
  }
  /// Lets the list or map that was declared last store its large keys entry by entry.
  void allow_large_keys(CollectionTable& table, const std::string& name, const StateOptions& options, const EntryType& type);

  /// Reads the state of these keys from disk.
  template <class Lookups>
  void fetch_all(const Lookups& lookups) const {
    for (const HotTable* table : large_) table->fetch_all(lookups);
    if (!collections_.empty() && lookups.size() > 0) [[unlikely]]
      fetch_collections({&lookups[0].hash, lookups.size(), sizeof lookups[0]});
  }

  /// Whether large lists and maps must be told about records, by the next three functions.
  bool tracks_records() const { return !collections_.empty(); }
  /// Ends the previous record. Call it before the key is entered in the rows.
  template <class K>
  [[gnu::noinline]] void begin_record(const K& key, std::uint64_t hash) {
    key_.group = hash;
    key_.bytes.clear();
    append_key(key_.bytes, key);
    begin_record();
  }
  /// No key may be used until the next begin_record().
  void end_record();
  /// Ends the record, and looks for expired entries of large keys.
  void expire_large_keys(std::size_t budget);

  /// Never goes back, so that what has expired stays expired.
  ProcessingTime now() {
    if (held_ == 0) latest_ = std::max(latest_, clock_());
    return latest_;
  }

  /// Stops the clock as long as it lives: nothing expires while somebody walks over it, and the clock is read once.
  class Hold {
   public:
    explicit Hold(CellContext& context) : context_(context) { ++context_.held_; }
    ~Hold() { --context_.held_; }
    Hold(const Hold&) = delete;
    Hold& operator=(const Hold&) = delete;

   private:
    CellContext& context_;
  };
  bool held() const { return held_ > 0; }

 private:
  void fetch_collections(PageHashes hashes) const;
  void begin_record();

  OperatorState& state_;
  std::shared_ptr<KeyRows> rows_;               // shared with the tables
  std::vector<const HotTable*> large_;          // the tables that may go to disk, except those that collections_ fetch
  std::vector<LargeCollections*> collections_;  // with state in memory, only until the first record
  StateKey key_;                                // the current key, while tracks_records()
  std::function<ProcessingTime()> clock_;
  ProcessingTime latest_;
  int held_ = 0;
};

/// The time to live of what a cell keeps. Reads the clock only if there is one.
class Expiry {
 public:
  Expiry(CellContext& context, const StateOptions& options) : context_(context), time_to_live_(options) {}

  bool limited() const { return time_to_live_.limited(); }
  bool refreshed_by_reading() const { return time_to_live_.refreshed_by_reading(); }
  /// When something touched now expires.
  std::int64_t deadline() const { return limited() ? time_to_live_.deadline(context_.now()) : Kept<Nothing>::kForEver; }
  bool expired(std::int64_t expires_ms) const { return limited() && time_to_live_.expired(expires_ms, context_.now()); }
  CellContext::Hold hold() const {
    if (limited()) context_.now();
    return CellContext::Hold(context_);
  }
  bool held() const { return context_.held(); }
  std::int64_t now_ms() const { return context_.now().ms; }

 private:
  CellContext& context_;
  TimeToLive time_to_live_;
};

class StateCell {
 public:
  virtual ~StateCell() = default;
  /// Looks at about `budget` entries and removes those that have expired.
  virtual void expire_some(std::size_t budget) = 0;
  /// Starts to load what it keeps, outside of their rows, of keys whose rows are being loaded.
  virtual void prefetch(const std::vector<Lookup>&) const {}
};

namespace detail {
[[noreturn]] void fail_without_value();
/// The cell of a handle, which open() must have bound.
template <class Cell>
Cell& bound(Cell* cell) {
  if (cell == nullptr) [[unlikely]] {
    throw Failure("a state handle was used that open() has not bound; write handle = state.value<T>(\"name\") or similar there");
  }
  return *cell;
}
}  // namespace detail

}  // namespace weir
