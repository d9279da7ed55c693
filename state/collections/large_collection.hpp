// The list or map of one large key. Its entries are in the store (overflow_entries.hpp), and a small head with their number and the bounds
// of their positions is in a paged table. An entry beyond the bounds is known to be new, so an append reads nothing.
//
// The API hands out pointers and references, so an entry that was asked for is pinned: it stays in memory until close(), which writes it
// back if it was edited. Single-threaded; functions throw Failure.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include <weir/state/any_entry.hpp>
#include <weir/state/state_cell.hpp>

namespace weir {

class OverflowEntries;

struct CollectionHead {
  std::uint64_t size = 0;  // includes expired entries that are still stored
  std::string least;       // no entry has a position outside these two
  std::string greatest;
};
WEIR_LAZY_RECORD(CollectionHead, size, least, greatest);
/// The deadline of a head is the time of the next search for expired entries.
using CollectionHeads = StateTable<StateKey, Kept<CollectionHead>>;

/// How long the entries of an iteration stay valid.
enum class EntryLifetime : std::uint8_t { UntilNextEntry, UntilClose };

class EntryCursor {
 public:
  virtual ~EntryCursor() = default;
  /// Returns null at the end.
  virtual const AnyEntry* next() = 0;
};

namespace detail {
template <class Result, class Visitor, class... Parameters>
std::tuple<Parameters...>* parameters_of(Result (Visitor::*)(Parameters...) const);
template <class Result, class Visitor, class... Parameters>
std::tuple<Parameters...>* parameters_of(Result (Visitor::*)(Parameters...));
}  // namespace detail

/// A visitor that takes its arguments by value cannot keep a reference to an entry, so its entries need not be pinned.
template <class Visitor, class... Arguments>
constexpr EntryLifetime lifetime_for() {
  constexpr bool copies = requires {
    { detail::parameters_of(&std::remove_cvref_t<Visitor>::operator()) } -> std::same_as<std::tuple<Arguments...>*>;
  };
  return copies ? EntryLifetime::UntilNextEntry : EntryLifetime::UntilClose;
}

class LargeCollection {
 public:
  /// Borrows the tables.
  LargeCollection(OverflowEntries& entries, CollectionHeads& heads, const Expiry& expiry);

  // For the state handles. Expired entries are never visible.
  /// Without a time to live, takes constant time; with one, scans all entries.
  std::size_t size();
  bool empty();
  /// Returns null if there is no such entry.
  const AnyEntry* find(std::string_view position);
  struct Edited {
    AnyEntry& entry;
    bool is_new;  // the caller must set the whole entry
  };
  Edited edit(std::string_view position);
  void put(const AnyEntry& entry);
  bool erase(std::string_view position);
  void clear();
  /// The state must not be changed while a cursor exists.
  std::unique_ptr<EntryCursor> all_entries(EntryLifetime lifetime);
  std::unique_ptr<EntryCursor> entries_from(std::string_view position, EntryLifetime lifetime);
  std::unique_ptr<EntryCursor> entries_backward(EntryLifetime lifetime);

  // Only for lists.
  std::uint64_t next_number() const;
  const AnyEntry* front();
  void pop_front();

  // For LargeCollections. Call order: (open ... close)*.
  void open(const StateKey& key);
  const StateKey& key() const { return key_; }
  /// Stores an entry whose position is not in use.
  void add_moved(const AnyEntry& entry, std::int64_t expires_ms);
  struct Swept {
    std::size_t entries = 0;
    std::optional<std::string> next = {};  // the position at which to continue, if the end was not reached
  };
  /// Looks at up to `budget` entries from a position on, and erases those that have expired.
  Swept erase_expired(std::string_view position, std::size_t budget);
  /// Returns how many entries were added since the last call.
  std::size_t take_added() { return std::exchange(added_, 0); }
  /// Estimates the memory of the pinned entries.
  std::size_t pinned_bytes() const { return pinned_bytes_; }
  /// Writes the edited entries and unpins all.
  void close();

 private:
  class LiveScan;
  class Cursor;
  struct Pin {
    std::unique_ptr<AnyEntry> entry;
    std::int64_t expires_ms = 0;
    std::size_t bytes = 0;
    bool is_changed = false;
  };
  using Pins = std::map<std::string, Pin, std::less<>>;

  const CollectionHead& head() const;
  CollectionHead& edit_head();
  std::string_view stored_value(std::string_view position);
  std::optional<std::int64_t> deadline_at(std::string_view position);
  Pins::iterator pin(std::string_view position, std::string_view value);
  Pins::iterator load(std::string_view position);
  Pins::iterator first();
  const AnyEntry& read(Pin& pin);
  void count_new(std::string_view position);
  void remove(std::string_view position);
  void store_new_pins();

  OverflowEntries& entries_;
  CollectionHeads& heads_;
  Expiry expiry_;
  StateKey key_;
  std::uint64_t key_hash_ = 0;  // in heads_
  Pins pins_;
  std::size_t pinned_bytes_ = 0;
  std::vector<std::string> unstored_;   // the positions of new pinned entries, which a scan would miss
  std::optional<std::string> missing_;  // the position that was last found to have no entry
  std::size_t added_ = 0;
};

}  // namespace weir
