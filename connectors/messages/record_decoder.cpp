#include <weir/connectors/record_decoder.hpp>

#include <weir/connectors/json_writing.hpp>

namespace weir::messaging {
namespace {

/// Keys have texts, times and symbols without the quotes of JSON.
class BareKeyParser final : public RowParser {
 public:
  explicit BareKeyParser(std::unique_ptr<RowParser> json) : json_(std::move(json)) {}

  std::optional<FormatError> parse(const Row& row, const ValueType& type, void* records) override {
    quoted_.clear();
    append_json_text(quoted_, row.text);
    return json_->parse(message_row(quoted_, row.begin.line), type, records);
  }
  FormatWarning pop_warning() override { return json_->next_warning(); }

 private:
  std::unique_ptr<RowParser> json_;
  std::string quoted_;
};

bool is_ready(CodecParser* codec, const Message& message, Bytes bytes) {
  if (codec == nullptr || !bytes) return true;
  if (const char* wanted = codec->schema_header()) {
    Bytes last;
    message.headers.each([&](std::string_view name, Bytes value) { last = name == wanted ? value : last; });
    codec->set_schema_header(last);
  }
  return codec->ready(*bytes);
}

void add_headers(const Message& message, const ValueType& type, void* headers) {
  const std::vector<ValuePart>& sides = type.element->parts;
  message.headers.each([&](std::string_view name, Bytes value) {
    type.add(headers, [&](void* header) {
      sides[0].type->set_text(sides[0].of(header), name);
      if (sides[1].type->kind != Kind::Optional) sides[1].type->set_text(sides[1].of(header), value.value_or(""));
      else if (value) static_cast<std::optional<std::string>*>(sides[1].of(header))->emplace(*value);
      return true;
    });
  });
}

}  // namespace

/// The container of `wrapping_type_`, for one message. A changelog format may add several values to it.
struct RecordDecoder::Wrapping {
  const RecordDecoder& decoder;
  const Message& message;
  bool has_read_key = false;
  std::optional<FormatError> key_error = {};

  /// Returns what `fill` does, so that a bad key does not look like a bad value to the parser.
  bool add(void* context, ValueType::Fill fill) {
    const ValuePart& value = decoder.format_.envelope->value;
    bool is_filled = false;
    has_read_key = true;
    decoder.type_->add(decoder.records_, [&](void* record) {
      key_error = decoder.fill_envelope(message, record);
      is_filled =
          value.type == decoder.format_.value ? fill(context, value.of(record)) : value.type->add_element(value.of(record), context, fill);
      return is_filled && !key_error;
    });
    return is_filled;
  }
};

RecordDecoder::RecordDecoder(RecordFormat format, Origin origin, std::unique_ptr<RowParser> values, std::unique_ptr<RowParser> keys)
    : format_(std::move(format)),
      origin_(std::move(origin)),
      values_(std::move(values)),
      keys_(std::move(keys)),
      wrapping_type_(slot_of(*format_.value)) {
  wrapping_type_.elements.add = [](const ValueType&, void* wrapping, void* context, ValueType::Fill fill) {
    return static_cast<Wrapping*>(wrapping)->add(context, fill);
  };
}

std::size_t RecordDecoder::decode(Messages messages, AnyBatch& batch, BadMessages& bad) {
  const auto one = [&](const Message& message) { return decode_one(message, batch, bad); };
  if (!joins_values_) return static_cast<std::size_t>(std::ranges::find_if_not(messages, one) - messages.begin());
  const auto lines = [&](std::string_view text, Messages joined) {
    note_origin(joined.front(), batch);
    return values_->parse_usual_rows(text, joined.size(), *type_, records_).rows;
  };
  return joined_.decode(messages, lines, one);
}

bool RecordDecoder::decode_one(const Message& message, AnyBatch& batch, BadMessages& bad) {
  if (!is_ready(value_codec_, message, message.value) || !is_ready(key_codec_, message, message.key)) return false;
  note_origin(message, batch);
  if (!format_.envelope && !message.value) return true;
  auto error = format_.envelope ? decode_wrapped(message) : values_->parse(value_row(message), *type_, records_);
  if (error) bad.report(message, *std::move(error));
  return true;
}

/// The offsets of a partition have gaps, so its reader cannot know where the first record of a batch will be.
void RecordDecoder::note_origin(const Message& message, AnyBatch& batch) const {
  if (origin_.partition >= 0 && batch.size() == 0) batch.origin.position = message.offset;
}

std::optional<FormatError> RecordDecoder::decode_wrapped(const Message& message) {
  Wrapping wrapping{*this, message};
  std::optional<FormatError> error;
  if (message.value) error = values_->parse(value_row(message), wrapping_type_, &wrapping);
  const bool is_tombstone = !message.value && format_.envelope->value.type != format_.value;
  // The error of a key comes before that of its value, so the key is read even if the value was not.
  if (is_tombstone || (error && !wrapping.has_read_key)) {
    type_->add(records_, [&](void* record) {
      wrapping.key_error = fill_envelope(message, record);
      return is_tombstone && !wrapping.key_error;
    });
  }
  return wrapping.key_error ? std::move(wrapping.key_error) : std::move(error);
}

std::optional<FormatError> RecordDecoder::fill_envelope(const Message& message, void* record) const {
  const Envelope& parts = *format_.envelope;
  if (parts.topic) parts.topic->type->set_text(parts.topic->of(record), message.topic != nullptr ? *message.topic : origin_.topic);
  if (parts.time && message.time.clock != Timestamp::Clock::None) static_cast<EventTime*>(parts.time->of(record))->ms = message.time.ms;
  if (parts.headers) add_headers(message, *parts.headers->type, parts.headers->of(record));
  if (parts.partition) store(parts.partition->of(record), origin_.partition);
  if (parts.offset) store(parts.offset->of(record), message.offset);
  if (!parts.key || !message.key) return std::nullopt;
  const ValueType& key = *parts.key->type;
  if (keys_) return keys_->parse(message_row(*message.key, static_cast<std::uint64_t>(message.offset)), key, parts.key->of(record));
  key.add(parts.key->of(record), [&](void* text) {
    key.element->set_text(text, *message.key);
    return true;
  });
  return std::nullopt;
}

FormatWarning RecordDecoder::pop_warning() {
  FormatWarning warning = values_->next_warning();
  return !warning && keys_ ? keys_->next_warning() : warning;
}

std::unique_ptr<RecordDecoder> RecordDecoders::make(const Origin& origin, OperatorContext& context) {
  auto values = value_parser(origin, context);
  return std::make_unique<RecordDecoder>(format_, origin, std::move(values), key_parser(origin, context));
}

std::unique_ptr<RowParser> RecordDecoders::value_parser(const Origin& origin, OperatorContext& context) {
  const MessageFormat& format = format_.format;
  if (!format_.codec) return make_message_parser(origin.split, *format_.value, format);
  if (!values_)
    values_ = format_.codec->parsers({MessagePart::Value, format.time_unit, notated_for_codec(*format_.value, format.notation)}, context);
  return values_(origin.split, origin.topic);
}

std::unique_ptr<RowParser> RecordDecoders::key_parser(const Origin& origin, OperatorContext& context) {
  if (!format_.envelope || !format_.envelope->key) return nullptr;
  const std::string place = "the key of " + origin.split;
  if (format_.key_codec) {
    if (!keys_) keys_ = format_.key_codec->parsers({MessagePart::Key, format_.format.time_unit}, context);
    return keys_(place, origin.topic);
  }
  const ValueType& key = *format_.envelope->key->type->element;
  if (key.kind == Kind::Text) return nullptr;
  auto json = make_message_parser(place, key, {.time_unit = format_.format.time_unit});
  const bool is_bare = key.kind == Kind::Time || is_logical(key.kind) || !key.symbols.empty();
  return is_bare ? std::make_unique<BareKeyParser>(std::move(json)) : std::move(json);
}

}  // namespace weir::messaging
