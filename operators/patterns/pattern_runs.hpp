// The partial matches (runs) of one key. Runs that branch share their common prefix: each run points to a link, and each link to a record
// and to the previous link. Records are identified by their index, in the order in which they were taken. Values, stored as keyed state.
#pragma once

#include <cstdint>
#include <vector>

#include <weir/base/time.hpp>
#include <weir/record/record.hpp>

namespace weir::patterns {

inline constexpr std::uint32_t kNoLink = 0xffffffff;

struct Link {
  std::uint32_t before = kNoLink;
  std::uint32_t record = 0;
  std::uint32_t step = 0;
};
WEIR_LAZY_RECORD(Link, before, record, step);

/// A sequence of consecutive links of the same step, which ends at a given link.
struct Stretch {
  std::uint32_t first = 0;
  std::uint32_t links = 1;
};

struct Run {
  std::uint32_t state = 0;
  std::uint32_t link = kNoLink;
  std::uint32_t first_record = 0;
  EventTime first_time = {};
  EventTime last_time = {};

  std::int64_t start() const { return first_record; }
};
WEIR_LAZY_RECORD(Run, state, link, first_record, first_time, last_time);

struct Runs {
  std::vector<Run> open;      // see earliest_match.hpp
  std::vector<Run> complete;  // held back by the skip strategy
  std::vector<Link> links;
  std::uint32_t live_links = 0;           // at the last compact()
  EventTime deadline = EventTime::max();  // the earliest timeout of the open runs
  // Not stored.
  std::size_t tried = 0;           // records since the last compact()
  std::vector<Stretch> stretches;  // by link; built only when a long trail is traversed

  std::size_t size() const { return open.size() + complete.size(); }
  /// Whether enough garbage may have accumulated to amortise compact().
  bool is_untidy() const { return size() == 0 ? !links.empty() : links.size() + tried > 2 * std::size_t{live_links} + 16; }
  /// Drops the links and records that no run needs. Returns the old numbers of the records that stay, ascending.
  std::vector<std::uint32_t> compact();
};
WEIR_LAZY_RECORD(Runs, open, complete, links, live_links, deadline);

}  // namespace weir::patterns
