#include <weir/registry/fixed_schema_codec.hpp>

#include <utility>

namespace weir {
namespace {

/// The reader that the partitions of one task share.
class SharedBodyReader {
 public:
  SharedBodyReader(FixedSchema schema, CodecReading reading) : schema_(std::move(schema)), reading_(std::move(reading)) {
    if (reading_.type) of(*reading_.type);  // so that a wrong schema fails the job before any message has come
  }

  BodyReader& of(const ValueType& type) {
    if (!reader_) reader_ = schema_.reader(type, reading_.time_unit);
    return *reader_;
  }

 private:
  const FixedSchema schema_;
  const CodecReading reading_;
  std::unique_ptr<BodyReader> reader_;
};

class FixedSchemaParser final : public CodecParser {
 public:
  FixedSchemaParser(std::shared_ptr<SharedBodyReader> reader, std::string place) : reader_(std::move(reader)), place_(std::move(place)) {}

  bool ready(std::string_view /*message*/) override { return true; }
  std::optional<FormatError> parse(const Row& row, const ValueType& type, void* records) override {
    BodyReader& reader = reader_->of(*type.element);
    std::optional<BodyFault> fault;
    type.add(records, [&](void* record) {
      fault = reader.read(row.text, record);
      return !fault;
    });
    if (const std::string warning = reader.take_warning(); !warning.empty()) warning_ = {location_of(row), warning};
    if (!fault) return std::nullopt;
    FormatError error = FormatError::at(location_of(row) + ":" + std::to_string(fault->at + 1), fault->text, row.begin.line, fault->at + 1);
    error.details = fault->details;
    return error;
  }
  FormatWarning pop_warning() override { return std::exchange(warning_, {}); }

 private:
  std::string location_of(const Row& row) const { return place_ + ":" + std::to_string(row.begin.line); }

  const std::shared_ptr<SharedBodyReader> reader_;  // owned by the task's parsers
  const std::string place_;
  FormatWarning warning_;
};

class FixedSchemaEncoder final : public CodecEncoder {
 public:
  explicit FixedSchemaEncoder(BodyWriter writer) : writer_(std::move(writer)) {}

  void append(std::string& out, const void* value) const override { writer_(out, value); }

 private:
  BodyWriter writer_;
};

class FixedSchemaCodec final : public MessageCodec {
 public:
  explicit FixedSchemaCodec(FixedSchema schema) : schema_(std::move(schema)) {}

  std::unique_ptr<CodecParser> make_parser(std::string place, OperatorContext& context) const override {
    return parsers({}, context)(place, {});
  }
  std::unique_ptr<CodecEncoder> make_encoder(const std::string& /*topic*/, const ValueType& value) const override {
    return std::make_unique<FixedSchemaEncoder>(schema_.writer(value));
  }
  MakeCodecParser parsers(const CodecReading& reading, OperatorContext& /*context*/) const override {
    return [reader = std::make_shared<SharedBodyReader>(schema_, reading)](const std::string& place, const std::string&) {
      return std::make_unique<FixedSchemaParser>(reader, place);
    };
  }
  std::unique_ptr<CodecEncoder> encoder(const CodecWriting& writing) const override { return make_encoder(writing.topic, writing.value); }

 private:
  const FixedSchema schema_;
};

}  // namespace

SharedCodec fixed_schema_codec(FixedSchema schema) { return std::make_shared<FixedSchemaCodec>(std::move(schema)); }

}  // namespace weir
