// Debounces the findings of the rules into one stable diagnosis. A cause is shown once it has persisted for its `hold`, and until it has
// been absent for its `linger`, which doubles when the cause recurs soon. The most severe cause becomes the sentence, and the others become
// facts. The numbers in a sentence change at most every five seconds. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include <weir/coordination/finding.hpp>

namespace weir::diagnosis {

class Verdict {
 public:
  /// `otherwise` is the health to report if no cause is shown; if it is absent, the previous health remains. Among findings with the same
  /// cause, the first must be the most severe. `quoted` is the message that the sentence of `otherwise` repeats.
  void observe(std::int64_t now_ms, Findings findings, const std::optional<api::HealthInfo>& otherwise, const std::string& quoted = {});
  /// Clears the shown causes after a plan change or the end of the job. A cause that is detected again keeps its start time.
  void withdraw();
  /// Excludes a period without observations from the timing of all causes.
  void skip(std::int64_t gap_ms);
  /// Records that the previous leader showed this cause at `at_ms`. If it is detected soon, it keeps its start time and needs no hold.
  void inherit(Cause cause, std::int64_t since_ms, std::int64_t at_ms);

  const api::HealthInfo& health() const { return health_; }
  const QuotedMessages& quoted() const { return quoted_; }
  /// Returns why more tasks cannot help with the cause in the sentence, or "".
  const std::string& against_scaling() const { return against_scaling_; }

 private:
  struct Track {
    Finding finding = {};
    std::vector<std::string> elsewhere = {};  // sentences of the same cause in other places
    std::int64_t began_ms = 0;
    std::int64_t seen_from_ms = 0;  // without a gap
    std::int64_t seen_ms = 0;
    std::optional<std::int64_t> shown_ms = {};
    std::uint32_t returns = 0;
    bool was_shown = false;
    bool carried_over = false;  // from another plan or leader
  };

  void see(std::int64_t now_ms, Findings of_one_cause);
  /// Returns the tracks to show, the most severe first.
  std::vector<const Track*> shown(std::int64_t now_ms);
  void say(std::int64_t now_ms, api::HealthInfo health, QuotedMessages quoted);

  std::map<Cause, Track> tracks_;
  api::HealthInfo health_{.sentence = "no metrics yet"};
  QuotedMessages quoted_;  // by health_
  std::int64_t worded_ms_ = 0;
  std::string against_scaling_;
};

}  // namespace weir::diagnosis
