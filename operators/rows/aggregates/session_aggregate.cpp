// Session windows. A row opens a session as long as the gap, and sessions that overlap or touch are merged. A row is late only if the
// session that it would belong to is closed. A session's timer is not moved when the session grows; it is rescheduled when it fires too
// early.
#include <weir/rows/window_operator_base.hpp>

namespace weir::rows {
namespace {

class SessionAggregate final : public WindowOperatorBase {
 public:
  using WindowOperatorBase::WindowOperatorBase;

 private:
  // Indexes into GroupHead::times.
  static constexpr std::size_t kStart = 0;
  static constexpr std::size_t kEnd = 1;

  /// A key of the batch, and the session of its most recent row.
  struct Current {
    KeyChains::Id chain = 0;
    GroupHead* session = nullptr;
    std::uint32_t number = 0;     // the session's index in groups_
    std::int64_t next_start = 0;  // the start of the key's next session
  };

  std::size_t add(const RowBatch& rows) override {
    currents_.clear();
    const std::span<const RowKey> keys = find_keys(rows, rows.columns_at(spec().aggregate.key.key));
    table().groups().fetch_all(keys);
    for (const RowKey& key : keys) currents_.push_back({chains_.find_or_add(key)});
    const Vector local = slicer().times_of(rows.columns, rows.size(), now());
    const std::span<const std::int64_t> times = local.values<std::int64_t>();
    const std::int64_t gap = windows().size_ms;
    groups_.assign(1, {});  // group 0 takes the late rows
    added_ = 0;
    late_ = 0;
    for (std::size_t row = 0; row < times.size(); ++row) {
      Current& current = currents_[in_batch().numbers()[row]];
      const std::int64_t time = times[row];
      GroupHead* const session = current.session;
      if (session != nullptr && time >= session->times[kStart] && time <= session->times[kEnd] && time + gap < current.next_start) {
        session->times[kEnd] = std::max(session->times[kEnd], time + gap);
      } else {
        enter(rows, time, current);
      }
      numbers_.push_back(current.number);
    }
    add_numbered(rows);
    for (const Current& current : currents_) chains_.release(current.chain);
    return late_;
  }

  /// Aggregates the rows that have been assigned to sessions so far.
  void add_numbered(const RowBatch& rows) {
    late_ += adder().add(rows, added_, numbers_, groups_);
    added_ += numbers_.size();
    numbers_.clear();
  }

  /// Finds, creates or merges the session of a row, and makes it current. A late row has no session.
  void enter(const RowBatch& rows, std::int64_t time, Current& current) {
    current = {current.chain};
    if (time == kNoTime) return;
    KeyChains::Chain& chain = chains_[current.chain];
    const std::int64_t end = time + windows().size_ms;
    auto at = chain.upper_bound(time);
    if (at != chain.begin() && head_of(table().look(std::prev(at)->second)).times[kEnd] >= time) {
      --at;
    } else if (at != chain.end() && at->first <= end) {
      const Slot later = at->second;
      chain.erase(at);
      at = chains_.link(current.chain, time, later);
    } else {
      const RowKey key = chains_.key(current.chain);
      if (end < open_from(key.hash)) return;
      at = chains_.link(current.chain, time, table().find_or_add(with_time(time, key)).first);
      head_of(table().edit(at->second)).times[kEnd] = end;
      timers().set(at->second, end);
    }
    const Group group = table().edit(at->second);
    GroupHead& session = head_of(group);
    session.times = {at->first, std::max(session.times[kEnd], end)};
    auto next = std::next(at);
    for (; next != chain.end() && next->first <= session.times[kEnd]; next = chain.erase(next)) {
      add_numbered(rows);
      absorb(group, next->second);
    }
    current = {current.chain, &session, static_cast<std::uint32_t>(groups_.size()),
               next == chain.end() ? EventTime::max().ms : next->first};
    groups_.push_back(group);
  }

  void absorb(Group session, Slot later) {
    head_of(session).times[kEnd] = std::max(head_of(session).times[kEnd], head_of(table().look(later)).times[kEnd]);
    merge_groups(aggregates(), session, table().look(later));
    timers().cancel(later);
    table().erase(later);
  }

  void fire(Slot slot, std::int64_t end) override {
    const Group group = table().look(slot);
    const GroupHead& session = head_of(group);
    if (session.times[kEnd] > end) return timers().set(slot, session.times[kEnd]);
    send(group, slot, session.times[kStart], end);
    chains_.unlink(session.times[kStart], slot);
    table().erase(slot);
  }

  void restored(Slot slot, const RowKey& key, const GroupHead& head) override {
    chains_.link(chains_.find_or_add(without_time(key)), head.times[kStart], slot);
    timers().set(slot, head.times[kEnd]);
  }
  void forgetting(Slot slot, const GroupHead& head) override { chains_.unlink(head.times[kStart], slot); }
  bool chains_groups() const override { return true; }
  RowTable::Due due(const GroupHead& head) const override { return head.times[kEnd]; }

  KeyChains chains_;  // the sessions of each key, by start

  // Scratch space for one batch.
  std::vector<Current> currents_;
  std::vector<Group> groups_;
  std::vector<std::uint32_t> numbers_;  // the index in groups_ of each row from added_ on
  std::size_t added_ = 0;
  std::size_t late_ = 0;
};

}  // namespace

OperatorFactory session_aggregate(WindowAggregateSpec spec) {
  return [spec = std::move(spec)] { return std::make_unique<SessionAggregate>(spec); };
}

}  // namespace weir::rows
