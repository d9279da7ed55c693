// How far the splits of a task's source are in event time, and which of them holds the watermark: of those that are not idle, the one
// furthest behind. A task that knows no splits has a single one, without a name, which is always asked.
//
// A split is idle when it was asked for its next record and none has come for long. One that is not asked, because others are behind it,
// is not idle: its records are there. Pure: one thread, no clock.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include <weir/base/time.hpp>

namespace weir {

class SplitTimes {
 public:
  struct Split {
    EventTime greatest = EventTime::min();  // of the records that came; before any did, that of the first, if it is known
    std::optional<ProcessingTime> asked;    // when it was first asked for more, unless that has come
    bool idle = false;
  };
  using Entry = std::pair<const std::string, Split>;

  Entry* find(const std::string& name);
  /// The split of that name, which begins at `from` if it is new.
  Entry& open(const std::string& name, EventTime from, ProcessingTime now);
  void close(const std::string& name);

  void ask(Entry& entry, ProcessingTime now);
  /// Records came, which makes an idle split active.
  void answer(Entry& entry, ProcessingTime now);
  /// The greatest time of its records is now `greatest`.
  void advance(Entry& entry, EventTime greatest);
  void make_all_idle();
  /// Makes those idle that were asked in vain for `idle_after`. True when none is active.
  bool find_idle(ProcessingTime now, Duration idle_after);

  /// The one that holds the watermark; null when none is active.
  const Entry* slowest() const { return active_.empty() ? nullptr : active_.begin()->second; }
  const std::map<std::string, Split>& all() const { return splits_; }

 private:
  void make_idle(Entry& entry);

  std::map<std::string, Split> splits_;
  std::set<std::pair<EventTime, Entry*>> active_;  // by time, so that the slowest of many is at hand
};

}  // namespace weir
