// TUMBLE, HOP and CUMULATE by slicing: each row is aggregated into exactly one slice. For TUMBLE a slice is a window, and has its own
// timer. For HOP and CUMULATE the slices of a key form a chain, whose first slice holds the timer for the key's next window. HOP merges the
// slices of each window, using SlidingTotal and SlidingValues if there are many. CUMULATE merges them into the first slice.
#include <unordered_map>

#include <weir/rows/sliding_total.hpp>
#include <weir/rows/sliding_values.hpp>
#include <weir/rows/window_operator_base.hpp>

namespace weir::rows {
namespace {

class SliceAggregate final : public WindowOperatorBase {
 public:
  explicit SliceAggregate(WindowAggregateSpec spec)
      : WindowOperatorBase(std::move(spec)),
        is_chained_(windows().kind == Windows::Kind::Hop || windows().kind == Windows::Kind::Cumulate),
        slides_values_(has_many_slices() && aggregates().values_slide()),
        slides_far_(has_many_slices() && (slides_values_ ? aggregates().commutes_but_for_values() : aggregates().commutes())),
        spare_(aggregates()) {}

 private:
  static constexpr std::int64_t kManySlices = 16;  // with fewer, merging directly is faster than maintaining a SlidingTotal

  // Indexes into GroupHead::times.
  static constexpr std::size_t kSlice = 0;
  static constexpr std::size_t kDue = 1;  // the window that its timer is set for, or kNoTime

  bool has_many_slices() const { return windows().kind == Windows::Kind::Hop && windows().size_ms / windows().slice_ms() >= kManySlices; }

  std::size_t add(const RowBatch& rows) override {
    Vectors key = rows.columns_at(spec().aggregate.key.key);
    key.insert(key.begin(), share(slicer().slices_of(rows.columns, rows.size(), now())));
    const std::span<const RowKey> keys = find_keys(rows, key);
    const std::span<const std::int64_t> slices = key.front()->values<std::int64_t>();
    table().prefetch(keys);
    if (windows().size_ms < windows().step_ms) between_windows_ = spare_.make(1).front();
    groups_.clear();
    for (std::size_t i = 0; i < keys.size(); ++i) groups_.push_back(find_slice(keys[i], slices[in_batch().firsts()[i]]));
    return adder().add(rows, 0, in_batch().numbers(), groups_);
  }

  /// Returns a group without cells if all windows of the slice are closed.
  Group find_slice(RowKey key, std::int64_t slice) {
    const std::int64_t open = open_from(key.hash);
    if (slice < open) {
      if (slice == kNoTime || windows().last_with(slice) < open) return {};
      if (windows().kind == Windows::Kind::Cumulate) {
        slice = first_slice_with(slice);  // the first slice has absorbed this one
        key = with_time(slice, without_time(key));
      }
    }
    if (windows().size_ms < windows().step_ms && windows().last_with(slice) < slice) return between_windows_;
    const auto [slot, is_new] = table().find_or_add(key);
    if (is_new) begin_slice(slot, slice, is_chained_ ? windows().first_from(std::max(slice, open)) : slice);
    if (slides_far_ && slice < open) totals_.erase(chains_.of_group(slot));
    if (slides_values_ && slice < open) take_out_values(slice, slot);
    return table().edit(slot);
  }

  void take_out_values(std::int64_t slice, Slot slot) {
    if (const auto found = values_.find(chains_.of_group(slot)); found != values_.end()) found->second.take_out(slice, slot);
  }

  std::int64_t first_slice_with(std::int64_t slice) const { return windows().start_of(slice) + windows().step_ms; }

  void begin_slice(Slot slot, std::int64_t slice, std::int64_t first_window) {
    head_of(table().edit(slot)).times = {slice, kNoTime};
    if (!is_chained_) return set_due(slot, first_window);
    const KeyChains::Id id = chains_.find_or_add(without_time(table().key(slot)));
    const auto linked = chains_.link(id, slice, slot);
    if (linked != chains_[id].begin()) return;
    if (const auto next = std::next(linked); next != chains_[id].end()) {
      first_window = std::min(first_window, std::exchange(head_of(table().edit(next->second)).times[kDue], kNoTime));
      timers().cancel(next->second);
    }
    set_due(slot, first_window);
  }

  void set_due(Slot slot, std::int64_t end) {
    head_of(table().edit(slot)).times[kDue] = end;
    timers().set(slot, end);
  }

  void fire(Slot slot, std::int64_t end) override {
    const std::int64_t start = windows().start_of(end);
    if (!is_chained_) {
      send(table().look(slot), slot, start, end);
      return table().erase(slot);
    }
    const KeyChains::Id id = chains_.of_group(slot);
    KeyChains::Chain& chain = chains_[id];
    const Group total = windows().kind == Windows::Kind::Hop ? merge_window(id, end) : merge_into_first(id, end);
    send(total, chain.begin()->second, start, end);
    for (; !chain.empty() && windows().last_with(chain.begin()->first) <= end; chain.erase(chain.begin())) {
      if (slides_values_) take_out_values(chain.begin()->first, chain.begin()->second);
      table().erase(chain.begin()->second);
    }
    if (!chain.empty()) return set_due(chain.begin()->second, windows().first_from(std::max(chain.begin()->first, end + 1)));
    if (slides_far_) totals_.erase(id);
    if (slides_values_) values_.erase(id);
    chains_.release(id);
  }

  Group merge_window(KeyChains::Id id, std::int64_t end) {
    const KeyChains::Chain& chain = chains_[id];
    const auto behind = chain.upper_bound(end);
    if (std::next(chain.begin()) == behind) return table().look(chain.begin()->second);
    Group total = spare_.make(1).front();
    const bool is_long = std::ssize(chain) >= kManySlices;
    if (slides_values_ && is_long) total = values_.try_emplace(id, aggregates(), table()).first->second.merge_into(total, chain, end);
    const auto merge = slides_values_ && is_long ? &merge_groups_but_for_values : &merge_groups;
    if (slides_far_ && is_long) {
      totals_.try_emplace(id, aggregates(), table()).first->second.merge_into(total, chain, end);
    } else if (spec().newest_slice_first) {
      for (auto at = behind; at != chain.begin();) merge(aggregates(), total, table().look((--at)->second));
    } else {
      for (auto at = chain.begin(); at != behind; ++at) merge(aggregates(), total, table().look(at->second));
    }
    return total;
  }

  Group merge_into_first(KeyChains::Id id, std::int64_t end) {
    const std::int64_t first = first_slice_with(end);
    const Slot slot = table().find_or_add(with_time(first, chains_.key(id))).first;
    const Group total = table().edit(slot);
    head_of(total).times[kSlice] = first;
    KeyChains::Chain& chain = chains_[id];
    for (auto at = std::next(chains_.link(id, first, slot)); at != chain.end() && at->first <= end; at = chain.erase(at)) {
      merge_groups(aggregates(), total, table().look(at->second));
      table().erase(at->second);
    }
    return total;
  }

  void restored(Slot slot, const RowKey& key, const GroupHead& head) override {
    if (is_chained_) chains_.link(chains_.find_or_add(without_time(key)), head.times[kSlice], slot);
    if (head.times[kDue] != kNoTime) timers().set(slot, head.times[kDue]);
  }
  void forgetting(Slot slot, const GroupHead& head) override {
    if (!is_chained_) return;
    totals_.erase(chains_.of_group(slot));
    values_.erase(chains_.of_group(slot));
    chains_.unlink(head.times[kSlice], slot);
  }

  bool chains_groups() const override { return is_chained_; }
  RowTable::Due due(const GroupHead& head) const override { return head.times[kDue] == kNoTime ? RowTable::Due() : head.times[kDue]; }

  const bool is_chained_;
  const bool slides_values_;
  const bool slides_far_;
  KeyChains chains_;  // the slices of each key, by end
  std::unordered_map<KeyChains::Id, SlidingTotal> totals_;
  std::unordered_map<KeyChains::Id, SlidingValues> values_;
  SpareGroups spare_;
  // Scratch space for one batch.
  std::vector<Group> groups_;
  Group between_windows_;  // takes the rows that belong to no window, which are not late
};

}  // namespace

OperatorFactory slice_aggregate(WindowAggregateSpec spec) {
  return [spec = std::move(spec)] { return std::make_unique<SliceAggregate>(spec); };
}

}  // namespace weir::rows
