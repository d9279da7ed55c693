// New code runs beside the old, both from the same checkpoint, and their sinks' rows are compared. They do not run in step, and rows come
// in any order. So each row that one side makes during the trial must come from the other side as often, then or afterwards; the trial
// waits for that as long as more rows find their match. For the side that is behind, the trial lasts until it has made as many rows as the
// other: otherwise the rows that slow code makes in excess would never be looked at. Pure.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <string>

#include <weir/dataflow/row_watch.hpp>

namespace weir {

class ShadowTrial {
 public:
  enum class Side : std::uint8_t { Old, New };

  struct Verdict {
    bool equal = false;
    std::string text;  // for people
  };

  /// New code runs from now on; the old one's rows count from the checkpoint.
  void begin(ProcessingTime now, Duration length);
  void add(Side side, const SeenRows& rows, ProcessingTime now);
  /// Empty while it is too early to tell.
  std::optional<Verdict> verdict(ProcessingTime now);

 private:
  struct Counts {
    std::string json;
    std::array<std::uint64_t, 2> in_trial{};  // by side
    std::array<std::uint64_t, 2> ever{};
  };

  std::map<std::pair<std::string, std::uint64_t>, Counts> rows_;  // by sink and hash
  std::uint32_t level_ = 0;                                       // the highest of any task: only such rows are known from all
  std::array<std::uint64_t, 2> made_in_trial_{};                  // by side
  ProcessingTime end_ = ProcessingTime::max();
  std::optional<std::uint64_t> unmatched_;  // when last looked,
  ProcessingTime progressed_;               // and when that last fell
};

}  // namespace weir
