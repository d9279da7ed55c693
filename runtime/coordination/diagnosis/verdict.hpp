// Rules see a cause come and go as figures waver; people must get one steady sentence. A cause is shown once it has been seen for its
// `hold`, and until it has been gone for its `linger`, which doubles each time that it soon comes back. The worst is the sentence, and the
// others become facts. The numbers in a sentence change every five seconds at the most. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include <weir/coordination/finding.hpp>

namespace weir::diagnosis {

class Verdict {
 public:
  /// `otherwise` is what to say when no cause is shown; absent: what was said last still holds. Of findings with one cause, the first is
  /// the worst.
  void observe(std::int64_t now_ms, Findings findings, const std::optional<api::HealthInfo>& otherwise);
  /// The plan has changed, or the job has ended: causes must be seen anew. One that is keeps its beginning.
  void withdraw();
  /// Nobody has looked for so long: that time counts neither for a cause nor against it.
  void skip(std::int64_t gap_ms);
  /// Another leader showed this cause at `at_ms`. If it is seen soon, it keeps its beginning and needs no hold.
  void inherit(Cause cause, std::int64_t since_ms, std::int64_t at_ms);

  const api::HealthInfo& health() const { return health_; }
  /// Of the cause in the sentence.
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
  /// The tracks that are shown, the worst first.
  std::vector<const Track*> shown(std::int64_t now_ms);
  void say(std::int64_t now_ms, api::HealthInfo health);

  std::map<Cause, Track> tracks_;
  api::HealthInfo health_{.sentence = "no metrics yet"};
  std::int64_t worded_ms_ = 0;
  std::string against_scaling_;
};

}  // namespace weir::diagnosis
