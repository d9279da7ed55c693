// A server limits its unacknowledged messages in flight, and an MQTT broker does not announce that limit, which may be as low as 10.
// A source that acknowledges at checkpoints would read that many per interval, and take the silence in between for the end of its queue.
//
// So the window is learned. It can only be the greatest number of unacknowledged messages seen so far. Silence at that number is worth one
// checkpoint; if the same number comes again right after the acknowledgement, the window is full whenever that number is reached.
// For one connection. Pure: one thread, no clock.
#pragma once

#include <cstdint>
#include <optional>

#include <weir/base/time.hpp>

namespace weir {

/// Why no message comes.
enum class QueueSilence : std::uint8_t {
  Unknown,
  AtEnd,
  HeldBack,  // until those before it are acknowledged
};

class DeliveryWindow {
 public:
  void received(std::uint64_t messages, ProcessingTime now);
  void acknowledged(std::uint64_t messages, ProcessingTime now);
  /// To be called again and again while nothing comes.
  QueueSilence silent(ProcessingTime now);

  std::uint64_t unacknowledged() const { return unacknowledged_; }
  /// In messages, once there is no doubt.
  std::optional<std::uint64_t> size() const;

 private:
  std::uint64_t unacknowledged_ = 0;
  std::uint64_t most_ = 0;                // of them, ever
  std::uint64_t tried_ = 0;               // that number when it was last tried for the window
  int refills_ = 0;                       // how often in a row it has come again at once
  bool silent_ = false;                   // since the last message
  ProcessingTime received_at_;            // of that one
  std::optional<ProcessingTime> trying_;  // since the acknowledgement of a window that seemed full
};

}  // namespace weir
