#include <weir/dataflow/watermark_throttle.hpp>

#include <utility>

#include <weir/base/civil_date.hpp>

namespace weir {
namespace {

/// About a millisecond for each channel, so that an edge carries about a thousand watermarks a second. Each step divides 100 ms.
Duration watermark_step_for(std::size_t channels) {
  for (const unsigned step_ms : {100U, 50U, 20U, 10U}) {
    if (channels >= step_ms) return Duration(step_ms);
  }
  return Duration(0);
}

}  // namespace

WatermarkThrottle::WatermarkThrottle(std::size_t senders, std::size_t channels, Send send)
    : step_(watermark_step_for(senders * channels)), channels_(channels), send_(std::move(send)) {}

void WatermarkThrottle::send(std::uint32_t channel, Element element) {
  if (step_ == Duration(0)) return send_(channel, std::move(element));
  Channel& state = channels_[channel];
  const auto* watermark = std::get_if<Watermark>(&element);
  const std::optional<Watermark> before = std::exchange(state.last, watermark != nullptr ? std::optional(*watermark) : std::nullopt);
  if (!before) return send_(channel, std::move(element));
  const bool is_replaced = watermark != nullptr && replaces(element, *before) && watermark->listing == before->listing;
  if (is_replaced && is_in_same_step(*watermark, *before)) {
    if (!std::exchange(state.is_delayed, true)) ++delayed_;
    return;
  }
  if (std::exchange(state.is_delayed, false)) {
    if (--delayed_ == 0) deadline_.reset();
    if (!is_replaced) send_(channel, *before);
  }
  send_(channel, std::move(element));
}

/// A window is complete when the watermark is one millisecond before its end.
bool WatermarkThrottle::is_in_same_step(const Watermark& later, const Watermark& earlier) const {
  return civil::floor_div(later.time.ms + 1, step_.count()) == civil::floor_div(earlier.time.ms + 1, step_.count());
}

std::optional<ProcessingTime> WatermarkThrottle::flush_if_due(ProcessingTime now) {
  if (deadline_ && now >= *deadline_) flush();
  else if (!deadline_ && has_delayed()) deadline_ = now + step_;
  return deadline_;
}

void WatermarkThrottle::flush() {
  for (std::uint32_t channel = 0; channel < channels_.size(); ++channel) {
    Channel& state = channels_[channel];
    if (state.last && std::exchange(state.is_delayed, false)) send_(channel, *state.last);
  }
  delayed_ = 0;
  deadline_.reset();
}

}  // namespace weir
