// When messages may go past librdkafka, which allocates, locks and reads clocks for each of them. The direct path knows the ordinary case
// only: it explains no errors, and hardly retries. At anything else it gives up, and librdkafka resumes from a verified state.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

#include <weir/kafka/cluster.hpp>

namespace weir::kafka {

/// Whether the direct path can do all that the login and the settings ask for.
bool suits_direct_path(const KafkaCluster& cluster);

std::string setting_of(const KafkaCluster& cluster, const std::string& name, const std::string& otherwise);

/// Says when to try the direct path again: after librdkafka has carried so many messages that a try in vain costs little beside them.
class DirectRetry {
 public:
  bool is_due() const { return owed_ == 0; }
  void count(std::uint64_t messages) {
    if (is_due()) carried_ += messages;
    else owed_ -= std::min(owed_, messages);
  }
  void give_up() {
    pause_ = std::exchange(carried_, 0) >= kLeastPause ? kLeastPause : std::clamp(2 * pause_, kLeastPause, kMostPause);
    owed_ = pause_;
  }

 private:
  static constexpr std::uint64_t kLeastPause = 100'000;     // messages: about what is fetched ahead, and dropped by a try
  static constexpr std::uint64_t kMostPause = 100'000'000;  // messages

  std::uint64_t carried_ = 0;  // by the direct path, in this try
  std::uint64_t pause_ = 0;
  std::uint64_t owed_ = 0;
};

}  // namespace weir::kafka
