#include <weir/avro_tables/confluent_avro.hpp>

#include <algorithm>
#include <utility>

#include <weir/avro/avro.hpp>
#include <weir/avro/avro_schema.hpp>
#include <weir/connectors/json_writing.hpp>
#include <weir/tables/picked_columns.hpp>
#include <weir/tables/row_layout.hpp>

namespace weir::rows {
namespace {

std::string avro_type_of(const DataType& type, const std::string& name, const std::string& column);

/// Records within it are named after it and their fields.
std::string avro_record_of(const Fields& fields, const std::string& name, const std::string& column) {
  std::string text = R"({"type":"record","name":)";
  append_json_text(text, name);
  text += R"(,"namespace":"org.apache.flink.avro.generated","fields":[)";
  for (const Field& field : fields) {
    append_json_text(text.append(&field == fields.data() ? "" : ",").append(R"({"name":)"), field.name);
    text.append(R"(,"type":)").append(avro_type_of(field.type, name + "_" + field.name, column.empty() ? field.name : column));
    text += field.type.nullable ? R"(,"default":null})" : "}";
  }
  return text + "]}";
}

std::string avro_type_of(const DataType& type, const std::string& name, const std::string& column) {
  constexpr int kMicrosPrecision = 6;
  if (type.nullable) return R"(["null",)" + avro_type_of(type.not_null(), name, column) + "]";
  switch (type.id) {
    case TypeId::Boolean: return R"("boolean")";
    case TypeId::TinyInt:
    case TypeId::SmallInt:
    case TypeId::Int: return R"("int")";
    case TypeId::BigInt: return R"("long")";
    case TypeId::Float: return R"("float")";
    case TypeId::Double: return R"("double")";
    case TypeId::Char:
    case TypeId::VarChar: return R"("string")";
    case TypeId::Bytes: return R"("bytes")";
    case TypeId::Decimal:
      return R"({"type":"bytes","logicalType":"decimal","precision":)" + std::to_string(type.precision) + R"(,"scale":)" +
             std::to_string(type.scale) + "}";
    case TypeId::Date: return R"({"type":"int","logicalType":"date"})";
    case TypeId::Time: return R"({"type":"int","logicalType":"time-millis"})";
    case TypeId::Timestamp:
    case TypeId::TimestampLtz:
      if (type.precision > kMicrosPrecision) break;
      return std::string(R"({"type":"long","logicalType":"timestamp-)") + (type.precision > kMillisPrecision ? "micros" : "millis") + "\"}";
    case TypeId::Row: return avro_record_of(type.fields, name, column);
    case TypeId::Array: return R"({"type":"array","items":)" + avro_type_of(type.element(), name, column) + "}";
    case TypeId::Map:
    case TypeId::Multiset:
      if (!type.key().is_text()) break;
      return R"({"type":"map","values":)" + avro_type_of(type.value(), name, column) + "}";
    default: break;
  }
  throw TableError({.column = column}, "the format 'avro-confluent' does not support the type " + to_text(type.or_null()));
}

/// The keys of Avro's maps are never NULL.
DataType with_present_keys(DataType type) {
  for (Field& field : type.fields) field.type = with_present_keys(std::move(field.type));
  if (type.id == TypeId::Map || type.id == TypeId::Multiset) type.fields.front().type.fields.front().type.nullable = false;
  return type;
}

/// What the partitions of a task share, since the codec keeps one reader for each schema.
struct AvroReading {
  PickedColumns picked;
  RowLayoutPtr layout;
  SharedCodec codec;
  MakeCodecParser parsers;
};

class AvroDecoder final : public RowDecoder {
 public:
  AvroDecoder(std::shared_ptr<const AvroReading> reading, const std::string& place, const std::string& topic)
      : reading_(std::move(reading)), parser_(reading_->parsers(place, topic)), records_(reading_->layout) {}

  bool ready(std::string_view message) override { return parser_->ready(message); }
  std::optional<FormatError> decode(const Row& row) override { return parser_->parse(row, reading_->layout->list(), records_.list()); }
  std::size_t size() const override { return records_.size(); }
  DecodedRows take() override {
    const std::size_t rows = size();
    return {reading_->picked.pick(records_.take()), {}, rows};
  }
  std::string take_warning() override { return parser_->take_warning(); }

 private:
  std::shared_ptr<const AvroReading> reading_;  // owned by the task's decoders
  std::unique_ptr<CodecParser> parser_;
  RowRecords records_;
};

class AvroEncoder final : public RowEncoder {
 public:
  AvroEncoder(const SharedCodec& codec, const Fields& fields, const std::string& topic, MessagePart part)
      : layout_(std::make_shared<RowLayout>(fields)), records_(layout_), encoder_(codec->encoder({topic, layout_->record(), part})) {}

  void prepare(const StopSignal& stop) override { encoder_->prepare(stop); }
  bool ready() const override { return encoder_->ready(); }
  void bind(const Vectors& columns) override { records_.assign(columns, columns.front()->size()); }
  void append(RowBytes& out, std::size_t row, Sign /*sign*/) override {
    bytes_.clear();
    encoder_->append(bytes_, records_.at(row));
    out.append(bytes_);
  }

 private:
  RowLayoutPtr layout_;
  RowRecords records_;
  std::unique_ptr<CodecEncoder> encoder_;
  std::string bytes_;
};

}  // namespace

ConfluentAvro::ConfluentAvro(TableOptions options, MessagePart part, Fields fields)
    : options_(std::move(options)), part_(part), fields_(with_present_keys(DataType::row(std::move(fields))).fields) {
  options_.choice("basic-auth.credentials-source");
  options_.choice("bearer-auth.credentials-source");
  if (fields_.empty()) throw TableError("the format 'avro-confluent' needs a column");
  schema_ = options_.text("schema").value_or(avro_record_of(fields_, "record", {}));
  if (const auto parsed = parse_avro_schema(schema_); !parsed && options_.has("schema"))
    options_.refuse("schema", "is no schema of Avro: " + parsed.error().message);
}

SharedCodec ConfluentAvro::codec() const {
  AvroOptions given{.registry = options_.required("url"), .subject = options_.text("subject").value_or(""), .schema = schema_};
  given.token = options_.secret("bearer-auth.token");
  if (const Secret login = options_.secret("basic-auth.user-info"); !login.empty()) {
    const std::string both = login.read("user and password for the schema registry");
    given.user = both.substr(0, both.find(':'));
    given.password = Secret::text(both.substr(std::min(given.user.size() + 1, both.size())));
  }
  return avro(std::move(given));
}

MakeDecoder ConfluentAvro::decoders(const FormatReading& wanted, OperatorContext& context) const {
  PickedColumns picked(wanted.columns, {}, 0);
  Fields fields;
  for (const std::uint32_t column : picked.columns()) fields.push_back(fields_[column]);
  const SharedCodec own = codec();
  const auto reading = std::make_shared<const AvroReading>(
      AvroReading{std::move(picked), std::make_shared<RowLayout>(fields), own, own->parsers({.part = part_}, context)});
  return [reading](const std::string& place, const std::string& topic) { return std::make_unique<AvroDecoder>(reading, place, topic); };
}

std::unique_ptr<RowEncoder> ConfluentAvro::topic_encoder(const Fields& /*fields*/, const std::string& topic) const {
  return std::make_unique<AvroEncoder>(codec(), fields_, topic, part_);
}

}  // namespace weir::rows
