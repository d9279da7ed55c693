#include <weir/avro_tables/message_side.hpp>

#include <algorithm>
#include <utility>

namespace weir::rows {
namespace {

constexpr std::string_view kConfluentAvro = "avro-confluent";

std::string avro_prefix(const std::string& key) { return key.substr(0, key.rfind("format")).append(kConfluentAvro) + "."; }

}  // namespace

OptionRules MessageSide::options(const TableOptions& options, const std::string& key) {
  const auto name = options.text(key);
  if (!name || is_builtin_format(*name)) return format_options(options, key);
  if (name != kConfluentAvro)
    throw TableError({.option = key},
                     "the format '" + *name + "' is not supported; there are json, csv, raw, debezium-json and avro-confluent");
  OptionRules rules = ConfluentAvro::options();
  for (OptionRule& rule : rules) {
    rule.key.insert(0, avro_prefix(key));
    if (!rule.older.empty()) rule.older.insert(0, avro_prefix(key));
  }
  return rules;
}

MessageSide::MessageSide(const TableOptions& options, const std::string& key, ColumnList columns, Fields fields)
    : columns_(std::move(columns)), fields_(std::move(fields)), is_raw_(options.required(key) == "raw") {
  if (options.required(key) == kConfluentAvro) {
    avro_.emplace(options.under(avro_prefix(key)), key == "key.format" ? MessagePart::Key : MessagePart::Value, fields_);
  } else {
    const std::string header = key.substr(0, key.rfind("format")) + "csv.header";
    if (options.flag(header).value_or(false)) options.refuse(header, "is not supported for messages");
    // In Flink this option is true by default only for files.
    const std::string scientific = key.substr(0, key.rfind("format")) + "csv.write-bigdecimal-in-scientific-notation";
    TableOptions with_defaults = options;
    if (!options.has(scientific)) with_defaults.set(scientific, "false");
    format_ = make_format(with_defaults, key);
    facts_ = format_->facts();
  }
}

MessageSide::MessageSide(TableFormatPtr format, ColumnList columns, Fields fields)
    : columns_(std::move(columns)), fields_(std::move(fields)), format_(std::move(format)), facts_(format_->facts()) {}

std::optional<std::uint32_t> MessageSide::place_of(std::uint32_t column) const {
  const auto found = std::ranges::find(columns_, column);
  return found == columns_.end() ? std::nullopt : std::optional(static_cast<std::uint32_t>(found - columns_.begin()));
}

ColumnList MessageSide::places_of(const ColumnList& columns) const {
  ColumnList places;
  for (const std::uint32_t column : columns) {
    if (const auto place = place_of(column)) places.push_back(*place);
  }
  return places;
}

void MessageSide::check_reading(const FormatReading& reading) const {
  if (format_) format_->decoder({}, reading);
}

void MessageSide::check_writing(const std::string& topic) const {
  if (format_) format_->encoder(fields_);
  else if (topic.empty()) avro_->require_subject();
}

MakeDecoder MessageSide::decoders(const FormatReading& reading, OperatorContext& context) const {
  if (avro_) return avro_->decoders(reading.columns, context);
  return [format = format_, reading, metrics = context.metrics()](const std::string& place, const std::string&) {
    const MetricScope scope(metrics);
    return format->decoder(place, reading);
  };
}

std::unique_ptr<RowEncoder> MessageSide::encoder(const std::string& topic) const {
  if (avro_) return avro_->encoder(topic);
  return format_->encoder(fields_);
}

SideBytes::SideBytes(const MessageSide& side, ColumnList places, const std::string& topic)
    : places_(std::move(places)),
      is_raw_(side.is_raw()),
      encoder_(side.encoder(topic)),
      waiting_(dynamic_cast<WaitingEncoder*>(encoder_.get())) {}

void SideBytes::prepare(const StopSignal& stop) const {
  if (waiting_ != nullptr) waiting_->prepare(stop);
}

void SideBytes::bind(const RowBatch& batch) {
  columns_ = batch.columns_at(places_);
  encoder_->bind(columns_);
}

std::optional<std::string_view> SideBytes::encode(std::size_t row, Sign sign) {
  if (is_raw_ && columns_.front()->is_null(row)) return std::nullopt;
  bytes_.clear();
  encoder_->append(bytes_, row, sign);
  return bytes_.view();
}

}  // namespace weir::rows
