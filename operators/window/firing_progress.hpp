// Firing a window may take long: a barrier can fall between two keys. What is still to fire must then follow from the
// state, also when the keys come back to other tasks. Windows fire in order of their end, and within a window keys in
// order of their hash, so one row says it all:
//
//   of the keys in these groups, every window that ends before `fired_before` has fired, and of the windows that end
//   then, those of keys whose order is less than `order`; windows that end at `forgotten` or before are dropped
//
// New code may allow more lateness, and a job may go on behind the end of its input. Neither brings back what was dropped, so records
// for such windows stay late.
//
// A task after a restore has the rows of all tasks before it, and obeys those for its own groups. The end of time is not
// stored, only the last window that it fired: the job may be continued with more input. One thread.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include <weir/dataflow/operator.hpp>

namespace weir {

/// The order in which the keys of a window fire: the upper half of a key's hash, which also decides its key group.
constexpr std::uint32_t key_order(std::uint64_t key_hash) { return static_cast<std::uint32_t>(key_hash >> 32); }

struct FiredUpTo {
  std::uint32_t first_group = 0;
  std::uint32_t end_group = 0;
  EventTime fired_before;
  std::uint32_t order = 0;
  EventTime forgotten = EventTime::min();
};
WEIR_LAZY_RECORD(FiredUpTo, first_group, end_group, fired_before, order, forgotten);

class FiringProgress {
 public:
  /// Declares the state; reads what earlier tasks left for this one's groups.
  void open(OperatorContext& context);
  /// Reads it again, when a later checkpoint was restored.
  void read();

  /// Where the run restored from had got with all of this task's keys; empty when it had not begun.
  std::optional<EventTime> resumed() const;
  /// Where it had got with the keys that were furthest. Call when resumed() is there.
  EventTime furthest() const;
  /// Windows of keys of this order that end before this have fired, as far as the run restored from tells.
  EventTime first_unfired(std::uint32_t order) const;

  /// The latest end of a window that the run restored from has dropped, for any key.
  EventTime last_forgotten() const { return last_forgotten_; }
  /// Whether it has dropped this key's windows that end at `end`.
  template <class K>
  bool has_forgotten(EventTime end, const K& key) const {
    return end <= last_forgotten_ && end <= forgotten_until(hash_of(key));
  }

  /// For before_snapshot: how far this task is.
  void save(EventTime fired_before, std::uint32_t order, EventTime forgotten);

 private:
  EventTime forgotten_until(std::uint64_t key_hash) const;

  std::vector<FiredUpTo>* stored_ = nullptr;
  std::vector<FiredUpTo> restored_;  // cut to this task's groups
  EventTime last_forgotten_ = EventTime::min();
  KeyOwnership ownership_;
};

/// Lets a change of the job say what another allowed lateness does to windows.
void declare_lateness(OperatorContext& context, Duration lateness);

}  // namespace weir
