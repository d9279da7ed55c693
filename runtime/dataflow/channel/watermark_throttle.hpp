// A live source advances its watermark with every record, and each task passes that on to all its receivers. One record would thus cause a
// message on each of the n * n channels of a shuffle. The throttle divides event time into steps, and delays a watermark that directly
// follows another one of the same step. It is sent before the channel's next element, unless that replaces it, or after a timeout.
//
// The order on a channel is kept, so the receiver sees only what a slow link would cause. A watermark that completes a step is never
// delayed, so neither are windows that end at a multiple of 100 ms, nor a replay whose event time advances quickly.
//
// One instance serves one output of one task. Pure, and not thread-safe.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include <weir/dataflow/element.hpp>

namespace weir {

class WatermarkThrottle {
 public:
  using Send = std::function<void(std::uint32_t channel, Element)>;

  /// The edge has `senders` tasks with `channels` channels each.
  WatermarkThrottle(std::size_t senders, std::size_t channels, Send send);

  void send(std::uint32_t channel, Element element);
  bool has_delayed() const { return delayed_ > 0; }
  /// Sends the delayed watermarks if their timeout has passed. Otherwise returns the time at which it must be called again.
  std::optional<ProcessingTime> flush_if_due(ProcessingTime now);
  void flush();

 private:
  struct Channel {
    std::optional<Watermark> last;  // if the latest element is a watermark
    bool is_delayed = false;
  };

  bool is_in_same_step(const Watermark& later, const Watermark& earlier) const;

  Duration step_;  // also the timeout; 0: nothing is delayed
  std::vector<Channel> channels_;
  Send send_;
  std::size_t delayed_ = 0;  // channels
  std::optional<ProcessingTime> deadline_;
};

}  // namespace weir
