#include <weir/queues/delivery_window.hpp>

namespace weir {
namespace {

constexpr Duration kSuspiciousSilence{1'000};  // after which a checkpoint is spent on a try
constexpr Duration kRefillWithin{250};         // for messages that waited for an acknowledgement: a round trip
constexpr int kCertainRefills = 3;             // fewer may be a producer's rhythm

}  // namespace

void DeliveryWindow::received(std::uint64_t messages, ProcessingTime now) {
  unacknowledged_ += messages;
  received_at_ = now;
  silent_ = false;
  if (unacknowledged_ <= most_) return;
  most_ = unacknowledged_;
  refills_ = 0;
  trying_.reset();
}

void DeliveryWindow::acknowledged(std::uint64_t messages, ProcessingTime now) {
  trying_.reset();
  if (silent_ && unacknowledged_ == most_) {
    trying_ = now;
    tried_ = most_;
  }
  unacknowledged_ -= messages;
}

QueueSilence DeliveryWindow::silent(ProcessingTime now) {
  silent_ = true;
  const bool full = most_ > 0 && unacknowledged_ == most_;
  if (trying_) {
    if (!full && now < *trying_ + kRefillWithin) return QueueSilence::Unknown;
    trying_.reset();
    if (!size()) refills_ = full ? refills_ + 1 : 0;
  }
  if (!full) return QueueSilence::AtEnd;
  if (refills_ > 0) return QueueSilence::HeldBack;
  if (most_ < 2 * tried_) return QueueSilence::AtEnd;  // so that a trickle of messages costs few tries
  return now < received_at_ + kSuspiciousSilence ? QueueSilence::Unknown : QueueSilence::HeldBack;
}

std::optional<std::uint64_t> DeliveryWindow::size() const { return refills_ >= kCertainRefills ? std::optional(most_) : std::nullopt; }

}  // namespace weir
