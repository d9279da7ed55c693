#include <weir/avro/plain_avro.hpp>

#include <weir/avro/avro_json.hpp>
#include <weir/avro/avro_reading.hpp>
#include <weir/avro/avro_writing.hpp>

namespace weir {
namespace {

/// The schema as text and as parsed.
std::pair<RegisteredSchema, AvroSchema> plain_schema_for(const PlainAvroOptions& options, const ValueType& type) {
  RegisteredSchema given{options.schema.empty() ? avro_schema_text(type, SchemaOptions().name) : options.schema};
  AvroSchema parsed = or_fail_permanently(parse_avro_schema(given.text));
  // The reader and the writer frame such a value as Confluent's serializers do, without its size.
  if (parsed.front().kind == AvroType::Kind::Bytes) throw PermanentFailure("a schema of bare bytes is not supported without a registry");
  return {std::move(given), std::move(parsed)};
}

class AvroJsonReader final : public BodyReader {
 public:
  AvroJsonReader(AvroSchema schema, std::unique_ptr<BodyReader> binary) : schema_(std::move(schema)), binary_(std::move(binary)) {}

  std::optional<BodyFault> read(std::string_view body, void* value) override {
    bytes_.clear();
    if (auto fault = append_avro_of_json(bytes_, schema_, body, document_)) return fault;
    auto fault = binary_->read(bytes_, value);
    if (fault) fault->at = 0;  // it counted bytes of the binary encoding
    return fault;
  }
  std::string take_warning() override { return binary_->take_warning(); }

 private:
  const AvroSchema schema_;
  const std::unique_ptr<BodyReader> binary_;
  JsonDocument document_;
  std::string bytes_;
};

}  // namespace

FixedSchema plain_avro_schema(const PlainAvroOptions& options) {
  const auto reader = [options](const ValueType& type, std::optional<TimeUnit> time_unit) -> std::unique_ptr<BodyReader> {
    auto [text, schema] = plain_schema_for(options, type);
    auto binary = avro_body_reader(text, type, {time_unit, options.missing_fields}).or_throw();
    if (options.encoding == AvroEncoding::Binary) return binary;
    return std::make_unique<AvroJsonReader>(std::move(schema), std::move(binary));
  };
  const auto writer = [options](const ValueType& type) -> BodyWriter {
    auto parsed = plain_schema_for(options, type);
    BodyWriter binary = avro_body_writer(parsed.first, type, {.extra_fields = options.extra_fields});
    if (options.encoding == AvroEncoding::Binary) return binary;
    return [schema = std::move(parsed.second), binary, bytes = std::string()](std::string& out, const void* value) mutable {
      bytes.clear();
      binary(bytes, value);
      append_json_of_avro(out, schema, bytes);
    };
  };
  return {reader, writer};
}

}  // namespace weir
