// How far the splits of a task's source are in event time, and which of them holds the watermark: of those that are not idle, the one
// furthest behind. A task that knows no splits has a single one, without a name, which is always asked.
//
// A split is idle when it has been asked for its next record for long, and none has come. Only the time between two questions counts, and
// of a long gap only a part: a task that did not look knows of no silence. So a split that is not asked, because others are behind it or
// the task is held back, does not become idle. Pure: one thread, no clock.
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
    std::optional<ProcessingTime> asked;    // when it was last asked for more, unless that has come
    Duration silence{0};                    // for which it has been asked in vain
    bool idle = false;
    ProcessingTime heard = {};             // when its last records came, or it was opened
    EventTime pending = EventTime::min();  // for a watermark that moves in steps: where `greatest` goes when the split falls silent
  };
  using Entry = std::pair<const std::string, Split>;

  /// Without `idle_after` silence makes no split idle.
  explicit SplitTimes(std::optional<Duration> idle_after = {});

  /// How often splits must be asked for all of their silence to count. Needs `idle_after`.
  Duration ask_every() const;

  Entry* find(const std::string& name);
  /// The split of that name, which begins at `from` if it is new.
  Entry& open(const std::string& name, EventTime from, ProcessingTime now);
  void close(const std::string& name);

  void ask(Entry& entry, ProcessingTime now);
  /// Whether it is active though it has been silent for long enough, so that find_idle() will find it.
  bool overdue(const Entry& entry) const;
  /// Its silence counts anew from the next question.
  static void stop_asking(Entry& entry);
  /// Records came, or may be there and cannot be read. That makes an idle split active.
  void answer(Entry& entry, ProcessingTime now);
  /// The greatest time of its records is now `greatest`.
  void advance(Entry& entry, EventTime greatest);
  void make_all_idle();
  /// Makes those idle that were asked in vain for `idle_after`. True when none is active.
  bool find_idle(ProcessingTime now);

  /// The one that holds the watermark; null when none is active.
  const Entry* slowest() const { return active_.empty() ? nullptr : active_.begin()->second; }
  const std::map<std::string, Split>& all() const { return splits_; }

 private:
  void make_idle(Entry& entry);

  std::optional<Duration> idle_after_;
  std::map<std::string, Split> splits_;
  std::set<std::pair<EventTime, Entry*>> active_;  // by time, so that the slowest of many is at hand
};

}  // namespace weir
