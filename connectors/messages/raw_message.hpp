// A message as a transport hands it to a Decoder: undecoded bytes, and what the server says about them.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace weir::messaging {

/// Kafka distinguishes an absent key or value from an empty one.
using Bytes = std::optional<std::string_view>;

struct Timestamp {
  /// Who set it.
  enum class Clock : std::uint8_t { None, Writer, Broker };

  std::int64_t ms = -1;
  Clock clock = Clock::None;
};

/// Headers stay in the transport's own encoding until somebody reads them.
struct Headers {
  using Visit = std::function<void(std::string_view name, Bytes value)>;

  const void* encoded = nullptr;
  std::size_t size = 0;
  void (*read)(const Headers& headers, const Visit& visit) = nullptr;  // null: there are none

  void each(const Visit& visit) const {
    if (read != nullptr) read(*this, visit);
  }
};

/// Borrows its bytes from the transport.
struct Message {
  Bytes key = {};
  Bytes value = {};
  std::int64_t offset = -1;  // the position in the split, or the message's number where there are no positions; errors show it
  Timestamp time = {};
  Headers headers = {};
  std::size_t padding = 0;                  // readable bytes after the value, which save a parser from copying it
  const std::string* topic = nullptr;       // null: that of the split
  const std::uint64_t* sequence = nullptr;  // among the messages of one offset, as in the entry IDs of Redis; mostly null
};

using Messages = std::span<const Message>;

/// What all messages of a split have in common.
struct Origin {
  std::string split;  // as errors call it: "bids/3"
  std::string topic;  // or the queue, stream or channel. Subjects in a schema registry are named after it
  std::int32_t partition = -1;
};

}  // namespace weir::messaging
