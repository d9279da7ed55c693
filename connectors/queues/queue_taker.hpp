// Adapts the interface of earlier releases to messaging::Decoder, which new code should implement.
#pragma once

#include <weir/queues/queue_source.hpp>

namespace weir {

class QueueTaker {
 public:
  virtual ~QueueTaker() = default;
  virtual bool can_take(const QueueMessage& message) = 0;
  virtual std::optional<FormatError> take(const QueueMessage& message, const Row& row) = 0;
  virtual std::string take_warning() = 0;
};

inline std::unique_ptr<UntypedReader> QueueSplit::open_queue(const SplitPosition& from, QueueTaker& taker) {
  struct Decoder final : messaging::Decoder {
    std::size_t decode(messaging::Messages messages, AnyBatch& /*batch*/, messaging::BadMessages& bad) override {
      for (const messaging::Message& message : messages) {
        QueueMessage copy{std::string(*message.value), *message.topic, QueuePlace{static_cast<std::uint64_t>(message.offset)}};
        if (message.sequence != nullptr) copy.place->sequence = *message.sequence;
        if (!taker->can_take(copy)) return static_cast<std::size_t>(&message - messages.data());
        if (auto error = taker->take(copy, value_row(message))) bad.report(message, *std::move(error));
      }
      return messages.size();
    }
    std::string take_warning() override { return taker->take_warning(); }
    QueueTaker* taker = nullptr;
  };
  struct Untyped final : UntypedReader {
    ReadResult read(AnyBatch& batch, const ValueType&, void*, std::size_t most) override { return reader->read_any(batch, most); }
    SplitPosition position() const override { return reader->position(); }
    SplitLag split_lag() const override { return reader->split_lag(); }
    std::unique_ptr<AnySplitReader> reader;
  };
  auto decoder = std::make_unique<Decoder>();
  decoder->taker = &taker;
  auto untyped = std::make_unique<Untyped>();
  untyped->reader = open_split(queue(), from, std::move(decoder), *context_);
  return untyped;
}

}  // namespace weir
