// Debezium's messages are JSON objects that hold a row as it was and as it is:
//
//   message := {"before": row, "after": row, "op": "c" | "r" | "u" | "d"}        or with 'schema-include': {"payload": message}
//
// They are read as columns of the whole message, from which take() picks the rows.
#include <algorithm>
#include <utility>

#include <weir/tables/builtin_formats.hpp>
#include <weir/tables/json_columns.hpp>
#include <weir/tables/json_encoder.hpp>
#include <weir/tables/row_faults.hpp>

namespace weir::rows {
namespace {

enum Member : std::uint8_t { Before, After, Operation, IngestionTime, Source };

struct DebeziumMetadata {
  MetadataKey key;
  std::string of_source;  // the member of "source" that has it
};

std::vector<DebeziumMetadata> debezium_metadata() {
  const DataType text = DataType::of(TypeId::VarChar);
  const DataType time = DataType::of(TypeId::TimestampLtz, kMillisPrecision);
  return {{{"schema", text}, ""},
          {{"ingestion-timestamp", time}, ""},
          {{"source.timestamp", time}, "ts_ms"},
          {{"source.database", text}, "db"},
          {{"source.schema", text}, "schema"},
          {{"source.table", text}, "table"},
          {{"source.properties", DataType::map(text, text)}, ""}};
}

/// One member of each of some maps of texts.
VectorPtr member_of_maps(const Vector& maps, const DebeziumMetadata& wanted) {
  Vector found(wanted.key.type);
  const Vector& values = maps.child().child(1);
  for (std::size_t row = 0; row < maps.size(); ++row) {
    std::uint32_t entry = maps.begin_of(row);
    while (entry < maps.end_of(row) && maps.child().child(0).values<Text>()[entry] != wanted.of_source) ++entry;
    const bool is_there = entry < maps.end_of(row) && !values.is_null(entry);
    const auto ms = is_there && wanted.key.type.is_timestamp() ? integer_from(values.values<Text>()[entry]) : std::nullopt;
    if (ms) found.push(*ms);
    else if (is_there && wanted.key.type.is_text()) found.append(values, entry, 1);
    else found.push_null();
  }
  return share(std::move(found));
}

class DebeziumDecoder final : public RowDecoder {
 public:
  enum class Envelope : std::uint8_t { Bare, WithSchema };

  DebeziumDecoder(std::string place, FormatReading reading, const JsonRules& rules, Envelope envelope)
      : reading_(std::move(reading)), envelope_(envelope), json_(std::move(place), message_fields(), wanted_paths(), rules) {
    ReadColumn& root = json_.columns().root();
    payload_ = envelope == Envelope::Bare ? &root : root.part(0);
  }

  std::optional<FormatError> decode(const Row& row) override {
    const std::size_t first = json_.columns().size();
    auto error = read_json_row(json_.place(), row, [&](const Row& json) { return json_.read(json); });
    if (const std::size_t messages = json_.columns().size() - first; !error && messages > 0) {
      const char* const complaint = messages > 1 ? "an array holds several messages" : add_changes(static_cast<std::uint32_t>(first));
      if (complaint != nullptr) error = format_error(json_.place(), row, 0, complaint);
    }
    if (error) json_.columns().drop_rows(first);
    return error;
  }
  std::size_t size() const override { return changes_.size(); }
  std::string take_warning() override { return json_.take_warning(); }
  bool checks_utf8() const override { return true; }

  DecodedRows take() override {
    const auto messages = static_cast<std::uint32_t>(json_.columns().size());
    const Vectors read = json_.take(envelope_ == Envelope::WithSchema ? 2 : 1);
    DecodedRows rows;
    RowNumbers of_messages;
    RowNumbers of_sides;  // in the rows after, followed by those before
    for (const Change& change : std::exchange(changes_, {})) {
      of_messages.push_back(change.message);
      of_sides.push_back(change.message + (change.sign < 0 ? messages : 0));
      rows.signs.push_back(change.sign);
    }
    rows.size = rows.signs.size();
    const bool only_inserts = of_sides == of_messages;
    for (std::size_t i = 0; i < reading_.columns.size(); ++i) {
      const VectorPtr& after = read[2 * i];
      if (const auto* metadata = metadata_at(reading_.columns[i])) {
        rows.columns.push_back(gather(metadata->of_source.empty() ? *after : *member_of_maps(*after, *metadata), of_messages));
      } else if (only_inserts) {
        rows.columns.push_back(after);
      } else {
        Vector sides = after->copy();
        sides.append(*read[2 * i + 1]);
        rows.columns.push_back(gather(sides, of_sides));
      }
    }
    return rows;
  }

 private:
  struct Change {
    std::uint32_t message = 0;
    Sign sign = 1;
  };

  const DebeziumMetadata* metadata_at(const FieldPath& path) const {
    return path.front() < reading_.fields.size() ? nullptr : &metadata_[path.front() - reading_.fields.size()];
  }

  Fields message_fields() const {
    const DataType row = DataType::row(reading_.fields);
    const DataType text = DataType::of(TypeId::VarChar);
    Fields fields{
        {"before", row}, {"after", row}, {"op", text}, {"ts_ms", DataType::of(TypeId::BigInt)}, {"source", DataType::map(text, text)}};
    if (envelope_ == Envelope::WithSchema) fields = {{"payload", DataType::row(std::move(fields))}};
    fields.push_back({"schema", text});
    return fields;
  }

  FieldPath path_to(Member member, FieldPath within = {}) const {
    within.insert(within.begin(), member);
    if (envelope_ == Envelope::WithSchema) within.insert(within.begin(), 0);
    return within;
  }

  /// Two for each wanted column, after and before; the same for each column of the key; then what decode() looks at.
  std::vector<FieldPath> wanted_paths() const {
    std::vector<FieldPath> columns = reading_.columns;
    for (const std::uint32_t column : reading_.upsert_key.value_or(ColumnList())) columns.push_back({column});
    if (std::ranges::all_of(columns, [&](const FieldPath& path) { return metadata_at(path); })) columns.push_back({0});  // to see the sides
    const FieldPath schema{static_cast<std::uint32_t>(message_fields().size() - 1)};
    std::vector<FieldPath> paths;
    for (const FieldPath& column : columns) {
      for (const Member side : {After, Before}) {
        const auto* metadata = metadata_at(column);
        if (metadata == nullptr) paths.push_back(path_to(side, column));
        else if (metadata->key.key == "schema") paths.push_back(schema);
        else paths.push_back(path_to(metadata->key.key == "ingestion-timestamp" ? IngestionTime : Source));
      }
    }
    paths.push_back(path_to(Operation));
    return paths;
  }

  /// Null, or what is wrong with the message.
  const char* add_changes(std::uint32_t message) {
    ReadColumn& operations = *payload_->part(Operation);
    if (!operations.has(message)) {
      return envelope_ == Envelope::Bare ? "the message has no \"op\"; if it is within \"payload\", set 'schema-include' of the format"
                                         : "the message has no \"op\" within \"payload\"";
    }
    const Text& word = operations.entry<Text>(message);
    const char operation = word.size() == 1 ? word[0] : '\0';
    const bool takes_back = operation == 'u' || operation == 'd';
    if (!takes_back && operation != 'c' && operation != 'r') return "\"op\" must be \"c\", \"r\", \"u\" or \"d\"";
    if (takes_back && !payload_->part(Before)->has(message))
      return "the message has no row \"before\"; a table of PostgreSQL needs REPLICA IDENTITY FULL";
    if (operation != 'd' && !payload_->part(After)->has(message)) return "the message has no row \"after\"";
    if (operation == 'd' || (operation == 'u' && !is_upsert(message))) changes_.push_back({message, -1});
    if (operation != 'd') changes_.push_back({message, 1});
    return nullptr;
  }

  /// Whether the new row of an update replaces the old one without a retraction.
  bool is_upsert(std::uint32_t message) const {
    return reading_.upsert_key && std::ranges::all_of(*reading_.upsert_key, [&](std::uint32_t column) {
             return payload_->part(Before)->part(column)->equals(message, *payload_->part(After)->part(column), message);
           });
  }

  const std::vector<DebeziumMetadata> metadata_ = debezium_metadata();
  const FormatReading reading_;
  const Envelope envelope_;
  JsonColumns json_;
  ReadColumn* payload_ = nullptr;
  std::vector<Change> changes_;
};

class DebeziumEncoder final : public RowEncoder {
 public:
  DebeziumEncoder(const Fields& fields, const JsonRules& rules) : rows_(fields, rules), omits_nulls_(rules.omits_nulls) {}

  void bind(const Vectors& columns) override { rows_.bind(columns); }
  void append(RowBytes& out, std::size_t row, Sign sign) override {
    if (sign > 0) out.append(omits_nulls_ ? R"({"after":)" : R"({"before":null,"after":)");
    else out.append(R"({"before":)");
    rows_.append(out, row, sign);
    if (sign > 0) out.append(R"(,"op":"c"})");
    else out.append(omits_nulls_ ? R"(,"op":"d"})" : R"(,"after":null,"op":"d"})");
  }

 private:
  JsonEncoder rows_;
  bool omits_nulls_;
};

class DebeziumFormat final : public TableFormat {
 public:
  explicit DebeziumFormat(const TableOptions& options)
      : options_(options), rules_(json_rules_of(options)), has_schema_(options.flag("schema-include").value_or(false)) {
    rules_.as_tree = true;
  }

  Facts facts() const override {
    Facts facts{.extension = "json", .changes = RowChanges::Changes, .bad_rows = rules_.ignores_errors ? BadRows::Skip : BadRows::Fail};
    for (const DebeziumMetadata& metadata : debezium_metadata()) facts.metadata.push_back(metadata.key);
    return facts;
  }
  std::unique_ptr<RowDecoder> decoder(std::string place, const FormatReading& reading) const override {
    require_json_types(reading.fields);
    using enum DebeziumDecoder::Envelope;
    return std::make_unique<DebeziumDecoder>(std::move(place), reading, rules_, has_schema_ ? WithSchema : Bare);
  }
  std::unique_ptr<RowEncoder> encoder(const Fields& fields) const override {
    if (has_schema_) options_.refuse("schema-include", "is only for reading");
    return std::make_unique<DebeziumEncoder>(fields, rules_);
  }

 private:
  TableOptions options_;
  JsonRules rules_;
  bool has_schema_;
};

}  // namespace

OptionRules debezium_format_options() {
  OptionRules rules = shared_json_options();
  rules.push_back({"schema-include"});
  return rules;
}

TableFormatPtr debezium_format(const TableOptions& options) { return std::make_shared<DebeziumFormat>(options); }

}  // namespace weir::rows
