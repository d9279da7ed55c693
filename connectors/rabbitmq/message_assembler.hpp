// A message arrives as a method, a header with its size and properties, and any number of bodies. For the sources of this folder only.
#pragma once

#include <weir/rabbitmq/library.hpp>
#include <weir/rabbitmq/rabbitmq.hpp>

namespace weir::rabbitmq {

/// A header of a stream's messages, and an argument of its consumers.
inline constexpr std::string_view kStreamOffset = "x-stream-offset";

class MessageAssembler {
 public:
  explicit MessageAssembler(RabbitContent content) : content_(content) {}

  /// Returns the message that the frame completes.
  std::optional<QueueMessage> add(const amqp_frame_t& frame);
  /// How often the last message was delivered before; only quorum queues report that.
  std::uint64_t deliveries() const { return deliveries_; }

 private:
  RabbitContent content_;
  QueueMessage message_;
  std::uint64_t size_bytes_ = 0;
  std::string encoding_;
  std::uint64_t deliveries_ = 0;
};

}  // namespace weir::rabbitmq
