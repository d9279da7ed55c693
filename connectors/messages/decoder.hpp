// Transports move bytes and formats decode them; a Decoder is all that a transport knows of formats. In each read of a split the transport
// passes its messages to decode(), in as many calls as suit it, and then calls flush(). What the messages become is the decoder's business:
// C++ records (record_decoder.hpp) or the columns of a table (tables/message_scan.hpp).
//
// Each split has a decoder of its own, which lives in the task's thread.
#pragma once

#include <weir/connectors/bad_rows.hpp>
#include <weir/connectors/message_format.hpp>
#include <weir/connectors/raw_message.hpp>

namespace weir::messaging {

/// Gets the messages that cannot be decoded, and treats them as the source's options say (bad_rows.hpp).
class BadMessages {
 public:
  BadMessages(const std::string& split, BadRowOptions options, OperatorContext& context)
      : split_(split), rows_(split, std::move(options), context) {}

  /// Adds the message's sequence number and topic to the error. Throws Failure unless bad messages are skipped or collected.
  void report(const Message& message, FormatError error);
  /// The transport calls this at the end of every read.
  void flush() { rows_.flush(); }

 private:
  const std::string split_;
  BadRowHandler rows_;
};

class Decoder : public FormatWarnings {
 public:
  /// Decodes messages in order and returns how many it has consumed, bad ones included. A message may yield any number of records. The
  /// decoder keeps no pointer into a message.
  ///
  /// A smaller count means that the decoder is not ready for the next message, because it waits for its schema. It does not block, and it
  /// wakes the task later; the transport then offers that message again.
  virtual std::size_t decode(Messages messages, AnyBatch& batch, BadMessages& bad) = 0;
  /// Moves the output that the decoder still holds into the batch.
  virtual void flush(AnyBatch& /*batch*/) {}
};

/// The value as parsers take it; empty if the message has none.
inline Row value_row(const Message& message) {
  return message_row(message.value.value_or(std::string_view()), static_cast<std::uint64_t>(message.offset), message.padding);
}

}  // namespace weir::messaging
