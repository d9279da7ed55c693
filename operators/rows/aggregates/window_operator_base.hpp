// The base of the operators in window_aggregate.hpp: a table of groups with timers for closing windows, the handling of time, and an output
// buffer. A window is removed from the state as it is emitted, so a checkpoint may fall between any two windows.
//
//   a group's key := time key       the time as pack_integer() writes it: the end of a slice, or the time of a session's first row
//   "closed"      := for ranges of key groups, the local time up to which windows are closed, so that late rows stay late after a restore
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include <weir/operators/typed_operator.hpp>
#include <weir/rows/batch_groups.hpp>
#include <weir/rows/slot_timers.hpp>
#include <weir/rows/window_aggregate.hpp>

namespace weir::rows {

/// An in-memory index of the groups of each key, ordered by time. Not thread-safe.
class KeyChains {
 public:
  using Chain = std::map<std::int64_t, Slot>;
  using Id = Slot;

  /// `key` is without a group's time. The id is valid until the chain becomes empty in unlink() or release().
  Id find_or_add(const RowKey& key);
  Id of_group(Slot group) const { return of_groups_[group]; }
  Chain& operator[](Id chain) { return chains_[chain]; }
  RowKey key(Id chain) const { return keys_.key(chain); }

  Chain::iterator link(Id chain, std::int64_t time, Slot group);
  void unlink(std::int64_t time, Slot group);
  /// Removes the key if it has no groups.
  void release(Id chain);

 private:
  RowTable keys_{"keys", {}, {.inline_bytes = 24}};
  std::vector<Chain> chains_;
  std::vector<Id> of_groups_;
};

struct ClosedWindows;

class WindowOperatorBase : public ContextOperator {
 public:
  explicit WindowOperatorBase(WindowAggregateSpec spec);

  void open(OperatorContext& context) final;
  bool opens_ahead() const final { return true; }
  void catch_up() final;
  void before_snapshot(CheckpointId checkpoint) final;

  void process(BatchPtr batch, std::uint32_t input) final;
  Progress on_watermark(EventTime time) final;
  Progress on_processing_time(ProcessingTime now) final;
  std::optional<Duration> lateness_horizon() const final;

 protected:
  /// Aggregates a batch, and returns how many rows were late.
  virtual std::size_t add(const RowBatch& rows) = 0;
  /// Called when a group's timer fires. Windows that end at `end` are closed.
  virtual void fire(Slot slot, std::int64_t end) = 0;
  /// Called after a restore has inserted a group, and before it removes one. The base class cancels the removed group's timer.
  virtual void restored(Slot slot, const RowKey& key, const GroupHead& head) = 0;
  virtual void forgetting(Slot slot, const GroupHead& head) = 0;
  /// For state on disk: whether the groups of a key must be loaded together, and the time of a group's timer.
  virtual bool chains_groups() const = 0;
  virtual RowTable::Due due(const GroupHead& head) const = 0;

  const WindowAggregateSpec& spec() const { return spec_; }
  const Windows& windows() const { return spec_.windows; }
  Slicer& slicer() { return slicer_; }
  Aggregates& aggregates() { return aggregates_; }
  RowAdder& adder() { return adder_; }
  GroupTable& table() { return *table_; }
  SlotTimers& timers() { return timers_; }

  /// The current processing time, as assigned to rows. It never decreases.
  std::int64_t now();
  /// Returns the smallest end of a window that is still open for keys with this hash.
  std::int64_t open_from(std::uint64_t hash) const;

  /// Groups the batch by these columns, and returns the key of each group.
  std::span<const RowKey> find_keys(const RowBatch& rows, const Vectors& key);
  const BatchGroups& in_batch() const { return in_batch_; }
  /// Remove and add the time prefix of a group's key. The result of with_time() is valid until the next call.
  static RowKey without_time(const RowKey& key);
  RowKey with_time(std::int64_t time, const RowKey& key);

  /// Emits the result of a group unless it is empty, with the key of the group in slot `keyed`.
  void send(Group group, Slot keyed, std::int64_t start, std::int64_t end);

 private:
  void read_closed();
  Progress close_until(std::int64_t closed);
  void wake_for_timers();
  void flush();
  static Vectors spread(const Vector& lists, const Vectors& bounds);

  const WindowAggregateSpec spec_;
  Slicer slicer_;
  Aggregates aggregates_;
  RowAdder adder_;
  SlotTimers timers_;  // at the ends of windows
  std::optional<GroupTable> table_;
  BatchGroups in_batch_;
  RowKeys keys_;
  std::string key_;

  std::int64_t now_ = 0;
  std::int64_t closed_ = kNoTime;  // as WindowClock::closed_until(); at the end of time, only as far as the last window required
  std::vector<std::int64_t> restored_closed_;  // by key group, for as long as any of them is ahead of closed_
  std::vector<ClosedWindows>* stored_closed_ = nullptr;

  // The output buffer.
  CopiedRows sent_keys_;
  std::vector<Vector> sent_results_;
  std::vector<std::int64_t> sent_starts_;
  std::vector<std::int64_t> sent_ends_;
};

}  // namespace weir::rows
