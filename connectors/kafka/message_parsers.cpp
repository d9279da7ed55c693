#include <weir/kafka/message_parsers.hpp>

#include <weir/connectors/json_writing.hpp>
#include <weir/kafka/topic_choice.hpp>

namespace weir {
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
  std::string take_warning() override { return json_->take_warning(); }

 private:
  std::unique_ptr<RowParser> json_;
  std::string quoted_;
};

}  // namespace

MessageParsers::MessageParsers(Options options) : options_(std::move(options)) {
  if (options_.key_codec && options_.key == nullptr)
    throw PermanentFailure("Kafka: only a KafkaMessage has a key; read KeyedKafkaMessage<Key, T>, or leave out .key_codec");
}

std::unique_ptr<RowParser> MessageParsers::for_values(const std::string& partition, OperatorContext& context) {
  if (!options_.codec) return make_message_parser(partition, options_.value, options_.format);
  if (!values_) {
    values_ = options_.codec->parsers(
        {MessagePart::Value, options_.format.time_unit, notated_for_codec(options_.value, options_.format.notation)}, context);
  }
  return values_(partition, kafka::topic_of(partition));
}

std::unique_ptr<RowParser> MessageParsers::for_keys(const std::string& partition, OperatorContext& context) {
  const std::string place = "the key of " + partition;
  if (options_.key_codec) {
    if (!keys_) keys_ = options_.key_codec->parsers({MessagePart::Key, options_.format.time_unit}, context);
    return keys_(place, kafka::topic_of(partition));
  }
  if (options_.key == nullptr) return nullptr;
  const ValueType& key = *options_.key;
  if (key.kind == Kind::Text) return nullptr;
  auto json = make_message_parser(place, key, {.time_unit = options_.format.time_unit});
  const bool is_bare = key.kind == Kind::Time || is_logical(key.kind) || !key.symbols.empty();
  return is_bare ? std::make_unique<BareKeyParser>(std::move(json)) : std::move(json);
}

}  // namespace weir
