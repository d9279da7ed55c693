// Adapts the interface of earlier releases to messaging::Decoder, which new code should implement.
#pragma once

#include <weir/connectors/decoder.hpp>

namespace weir {

class FetchedMessage {
 public:
  using Bytes = messaging::Bytes;
  using Time = messaging::Timestamp;
  using Clock = Time::Clock;
  using Parts = messaging::Message;
  using VisitHeader = messaging::Headers::Visit;

  explicit FetchedMessage(const Parts& parts) : parts_(parts) {}

  Bytes key() const { return parts_.key; }
  Bytes value() const { return parts_.value; }
  std::size_t behind_value() const { return parts_.padding; }
  std::int64_t offset() const { return parts_.offset; }
  Time time() const { return parts_.time; }
  void each_header(const VisitHeader& visit) const { parts_.headers.each(visit); }

 private:
  Parts parts_;
};

class MessageTaker : public messaging::Decoder {
 public:
  virtual bool can_take(const FetchedMessage& message) = 0;
  virtual std::optional<FormatError> take(const FetchedMessage& message) = 0;

  std::size_t decode(messaging::Messages messages, AnyBatch& /*batch*/, messaging::BadMessages& bad) final {
    std::size_t next = 0;
    for (; next < messages.size() && can_take(FetchedMessage(messages[next])); ++next) {
      if (auto error = take(FetchedMessage(messages[next]))) bad.report(messages[next], *std::move(error));
    }
    return next;
  }
};

}  // namespace weir
