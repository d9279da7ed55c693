// The Decoder of C++ jobs. It has a parser (a format's or a codec's) read each value into a record, and fills the record's envelope, if it
// has one, from the rest of the message. Lives in the task's thread.
#pragma once

#include <weir/connectors/decoder.hpp>
#include <weir/connectors/joined_values.hpp>
#include <weir/connectors/message_codec.hpp>
#include <weir/connectors/message_format.hpp>

namespace weir::messaging {

/// The fields of a record that wraps the value, as KafkaMessage and TopicMessage do.
struct Envelope {
  ValuePart value;                        // if it is an optional of the value's type, messages without a value become records, too
  std::optional<ValuePart> topic = {};    // text
  std::optional<ValuePart> key = {};      // an optional
  std::optional<ValuePart> time = {};     // EventTime
  std::optional<ValuePart> headers = {};  // a list of pairs, whose values are text or optional text
  std::optional<ValuePart> partition = {};
  std::optional<ValuePart> offset = {};
};

/// How messages become records. A value.
struct RecordFormat {
  const ValueType* value;  // what the bytes of a value are read as
  MessageFormat format = {};
  SharedCodec codec = {};  // in place of the format
  std::optional<Envelope> envelope = {};
  SharedCodec key_codec = {};  // without one, keys are read as append_bare() writes them
};

class RecordDecoder final : public Decoder {
 public:
  /// `keys` is null if keys stay bytes, or are not read.
  RecordDecoder(RecordFormat format, Origin origin, std::unique_ptr<RowParser> values, std::unique_ptr<RowParser> keys);

  /// Where the records of the next read go: a container of type `type`.
  void set_output(const ValueType& type, void* records) {
    type_ = &type;
    records_ = records;
  }

  std::size_t decode(Messages messages, AnyBatch& batch, BadMessages& bad) override;
  FormatWarning pop_warning() override;

 private:
  struct Wrapping;

  bool decode_one(const Message& message, AnyBatch& batch, BadMessages& bad);
  void note_origin(const Message& message, AnyBatch& batch) const;
  std::optional<FormatError> decode_wrapped(const Message& message);
  std::optional<FormatError> fill_envelope(const Message& message, void* record) const;

  const RecordFormat format_;
  const Origin origin_;
  const std::unique_ptr<RowParser> values_;
  const std::unique_ptr<RowParser> keys_;
  CodecParser* const value_codec_ = dynamic_cast<CodecParser*>(values_.get());  // the parser, if it may have to wait
  CodecParser* const key_codec_ = dynamic_cast<CodecParser*>(keys_.get());
  const bool joins_values_ = value_codec_ == nullptr && !format_.envelope && values_->content() == RowContent::JsonObjects;
  JoinedValues joined_;
  ValueType wrapping_type_;  // a container of values that puts each into a new envelope
  const ValueType* type_ = nullptr;
  void* records_ = nullptr;
};

/// Makes the decoders of one task, which share what a codec has fetched.
class RecordDecoders {
 public:
  explicit RecordDecoders(RecordFormat format) : format_(std::move(format)) {}

  /// Throws PermanentFailure when the records cannot have the format.
  std::unique_ptr<RecordDecoder> make(const Origin& origin, OperatorContext& context);

 private:
  std::unique_ptr<RowParser> value_parser(const Origin& origin, OperatorContext& context);
  std::unique_ptr<RowParser> key_parser(const Origin& origin, OperatorContext& context);

  const RecordFormat format_;
  MakeCodecParser values_;
  MakeCodecParser keys_;
};

}  // namespace weir::messaging
