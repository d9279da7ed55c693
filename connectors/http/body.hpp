// Formats decode messages, and the body of a request or response may hold many. The framing says where they are:
//
//   Json   := (value | "[" (value ("," value)*)? "]")*        separated by optional whitespace; each value is a message
//   Lines  := the rows of a CSV file
//   Whole  := one message, or none if the body is empty
//
// A path selects a part of a JSON body: "data.items", "$.pages[0].rows", or a JSON Pointer such as "/@odata.nextLink". Any thread.
#pragma once

#include <weir/connectors/message_codec.hpp>
#include <weir/connectors/message_format.hpp>
#include <weir/connectors/raw_message.hpp>

namespace weir::http {

struct Framing {
  enum class Kind : std::uint8_t { Json, Lines, Whole };

  Kind kind = Kind::Whole;
  std::function<std::unique_ptr<AnyScanner>()> scanner = {};  // of Lines
  bool has_header = false;                                    // of Lines: the first is skipped
  std::string path = {};                                      // of Json: the array or object with the rows; empty: the whole body
};

Framing framing_of(const MessageFormat& format, const SharedCodec& codec, std::string path = {});

/// The members of a Message that a body sets. A body can have millions of messages, so their size matters.
struct BodyMessage {
  messaging::Bytes value;
  std::int64_t offset = 0;

  operator messaging::Message() const { return {.value = value, .offset = offset}; }
};

/// Owns the bytes of its messages, which stay in place when it is moved.
class Body {
 public:
  /// The offset of a message is its number from 1, or its line. A malformed line becomes a message, which the decoder reports. A malformed
  /// array and a missing path are errors.
  static Result<Body> split(std::string bytes, const Framing& framing);

  std::span<const BodyMessage> messages() const { return std::span(messages_).subspan(skipped_); }
  void skip(std::size_t count) { skipped_ += count; }

 private:
  Result<void> split_json(std::string_view text);
  Result<void> split_path(const std::string& path);
  Result<void> split_lines(AnyScanner& scanner);
  void add(std::string_view message);

  std::unique_ptr<std::string> bytes_;
  std::vector<BodyMessage> messages_;
  std::size_t skipped_ = 0;
};

/// Returns the string or number at a path. Empty if the JSON is malformed, or has no such value there.
std::string json_scalar_at(std::string_view json, std::string_view path);

}  // namespace weir::http
