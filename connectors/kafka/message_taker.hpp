// A parser makes one record of a message's value. A reader that has no record type, or makes several rows of key, value and headers
// together, gives a MessageTaker to TopicReader::open_partition() in the parser's place. Only for the task of the source.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>

#include <weir/connectors/format.hpp>

struct rd_kafka_message_s;  // NOLINT(readability-identifier-naming): librdkafka's

namespace weir {

/// Borrows the message's bytes.
class FetchedMessage {
 public:
  using Bytes = std::optional<std::string_view>;
  enum class Clock : std::uint8_t { None, Writer, Broker };
  struct Time {
    std::int64_t ms = -1;
    Clock clock = Clock::None;
  };
  struct Parts {
    Bytes key = {};
    Bytes value = {};
    std::int64_t offset = -1;
    Time time = {};
    std::string_view headers = {};              // as a record has them
    const rd_kafka_message_s* whole = nullptr;  // has the headers in their place
    std::size_t behind_value = 0;               // bytes that can be read there, so that a parser need not copy it
  };
  using VisitHeader = std::function<void(std::string_view name, Bytes value)>;

  explicit FetchedMessage(const Parts& parts) : parts_(parts) {}

  Bytes key() const { return parts_.key; }
  Bytes value() const { return parts_.value; }
  std::size_t behind_value() const { return parts_.behind_value; }
  std::int64_t offset() const { return parts_.offset; }
  Time time() const { return parts_.time; }
  void each_header(const VisitHeader& visit) const;

 private:
  Parts parts_;
};

class MessageTaker : public RowParser {
 public:
  /// Whether take() can judge this message now. If not, the task is woken when it can.
  virtual bool can_take(const FetchedMessage& message) = 0;
  /// Gets every message, also those without a value. An error makes a bad row of it.
  virtual std::optional<FormatError> take(const FetchedMessage& message) = 0;

  std::optional<FormatError> parse(const Row& /*row*/, const ValueType& /*type*/, void* /*records*/) final { return std::nullopt; }
};

}  // namespace weir
