#include <weir/shell/stored_values.hpp>

#include <algorithm>
#include <cmath>
#include <utility>

#include <weir/base/parse_whole.hpp>
#include <weir/connectors/message_format.hpp>
#include <weir/sql/location.hpp>
#include <weir/tables/jdbc_url.hpp>
#include <weir/tables/stored_rows.hpp>
#include <weir/tables/table_catalog.hpp>
#include <weir/tables/table_nodes.hpp>

namespace weir::shell {
namespace {

constexpr double kStoredFloatError = 1e-5;    // MySQL returns six digits of a FLOAT
constexpr double kStoredDoubleError = 1e-14;  // PostgreSQL converts fifteen digits of a DOUBLE to a NUMERIC

/// The table as the database defines it.
std::optional<rows::CatalogTable> table_in_database(const rows::TableOptions& table) {
  const rows::JdbcUrl url = rows::parse_jdbc_url(table, "url");
  std::string name = table.required("table-name");
  std::erase_if(name, [](char c) { return c == '"' || c == '`'; });
  std::string database = url.database;
  if (const std::size_t dot = name.find('.'); dot != std::string::npos && url.system != "postgresql") {
    database = name.substr(0, dot);
    name.erase(0, dot + 1);
  }
  if (database.empty()) return std::nullopt;
  rows::TableOptions options({{"type", "jdbc"}, {"base-url", table.required("url")}, {"default-database", database}});
  for (const auto& [key, value] : table.all()) {
    if (key == "username" || rows::secret_key_of(key).ends_with("password")) options.set(key, value);
  }
  const std::unique_ptr<rows::TableCatalog> catalog = rows::make_catalog(std::move(options));
  return catalog->connect()->table(database, name);
}

/// The digits after the point of a type such as "DECIMAL(10, 2) NOT NULL" or "TIMESTAMP(3)".
int fraction_digits_of(std::string_view type) {
  const std::string_view arguments = type.substr(0, type.find(')'));
  return parse_whole<int>(arguments.substr(arguments.find_last_of("( ") + 1)).value_or(0);
}

ColumnStorage storage_in_database(const rows::DataType& declared, const std::string& stored, const std::string& system) {
  const bool is_exact = stored.starts_with("DECIMAL") || stored.substr(0, stored.find(' ')).ends_with("INT");
  const int digits = fraction_digits_of(stored);
  const double unit = std::pow(10.0, -digits);
  if (declared.is_text()) return {.pads = stored.starts_with("CHAR") || system != "postgresql"};  // MySQL's CHAR is listed as VARCHAR
  if (declared.is_number() && stored.starts_with("FLOAT") && (declared.id != rows::TypeId::Float || system != "postgresql"))
    return {.relative_error = kStoredFloatError};
  if (declared.id == rows::TypeId::Decimal && stored.starts_with("DOUBLE")) return {.relative_error = kStoredDoubleError};
  if (declared.id == rows::TypeId::Decimal && is_exact) return {.digits = digits};
  if (declared.is_real() && is_exact)
    return {.absolute_error = unit / 2, .relative_error = declared.id == rows::TypeId::Float ? kStoredFloatError : kStoredDoubleError};
  const bool is_time = declared.is_timestamp() || declared.id == rows::TypeId::Time;
  if (!is_time || !stored.starts_with("TIME") || digits >= declared.precision) return {};
  if (system == "postgresql" && declared.is_timestamp()) return {.digits = digits};
  return {.absolute_error = unit * 0.9999, .relative_error = 2e-16};  // MySQL rounds, and MariaDB truncates
}

bool may_be_converted(const rows::DataType& declared, const rows::CatalogTable::Column& stored, const std::string& system) {
  if (declared.is_text()) return stored.converts_text;
  if (declared.id == rows::TypeId::Bytes) return system != "postgresql" && stored.converts_text;  // BINARY(n) pads with zeros
  const ColumnStorage storage = storage_in_database(declared, stored.type, system);
  if (storage.absolute_error > 0 || storage.relative_error > 0) return true;
  if (declared.is_timestamp()) return storage.digits < declared.precision || !stored.type.starts_with("TIMESTAMP");
  return declared.id == rows::TypeId::Decimal && storage.digits < declared.scale;
}

int timestamp_digits_in_files(const rows::TableOptions& options) {
  constexpr int kNanos = 9;
  constexpr int kMicros = 6;
  if (options.text("connector") == "iceberg" || options.text("connector") == "delta") return kMicros;
  if (options.text("format") != "parquet" || !options.enabled("parquet.write.int64.timestamp")) return kNanos;
  constexpr const char* kUnit = "parquet.timestamp.time.unit";
  return options.is(kUnit, "millis") ? rows::kMillisPrecision : options.is(kUnit, "micros") ? kMicros : kNanos;
}

rows::ColumnList message_key_columns(const rows::TableSpec& table) {
  if (table.options.text("connector") == "upsert-kafka") return table.primary_key;
  return mapped(table.options.list("key.fields"), [&](const std::string& name) {
    return static_cast<std::uint32_t>(std::ranges::find(table.columns, name, &rows::TableColumn::name) - table.columns.begin());
  });
}

}  // namespace

std::vector<ColumnStorage> storage_of_columns(const rows::TableSpec& table) {
  std::vector<ColumnStorage> storage(table.columns.size());
  const rows::TableOptions& options = table.options;
  if (options.text("connector") != "jdbc") {
    for (std::uint32_t i = 0; i < storage.size(); ++i) {
      if (table.columns[i].type.id != rows::TypeId::Decimal && !table.columns[i].type.is_nested())
        storage[i] = {.digits = timestamp_digits_in_files(options), .truncates = true};
      storage[i].blank_is_null = options.text("connector") != "iceberg" && std::ranges::count(table.partition_keys, i) > 0;
    }
    return storage;
  }
  const std::string system = rows::parse_jdbc_url(options, "url").system;
  for (const rows::CatalogTable::Column& stored : table_in_database(options).value_or(rows::CatalogTable()).columns) {
    for (std::size_t i = 0; i < storage.size(); ++i) {
      if (sql::equal_but_for_case(table.columns[i].name, stored.name))
        storage[i] = storage_in_database(table.columns[i].type, stored.type, system);
    }
  }
  return storage;
}

std::optional<std::string> converted_key_column(const rows::TableSpec& table) {
  if (table.options.text("connector") != "jdbc") return std::nullopt;
  const std::string system = rows::parse_jdbc_url(table.options, "url").system;
  for (const rows::CatalogTable::Column& stored : table_in_database(table.options).value_or(rows::CatalogTable()).columns) {
    for (const rows::TableColumn& key : items_at(table.columns, table.primary_key)) {
      if (sql::equal_but_for_case(key.name, stored.name) && may_be_converted(key.type, stored, system)) return key.name;
    }
  }
  return std::nullopt;
}

std::optional<rows::MessageSide> repeated_message_key(const rows::TableSpec& sink) {
  const std::string connector = sink.options.required("connector");
  if ((connector != "kafka" && connector != "upsert-kafka") || !sink.options.is("value.fields-include", "ALL")) return std::nullopt;
  const rows::ColumnList columns = message_key_columns(sink);
  if (columns.empty()) return std::nullopt;
  return rows::message_side(sink.options, "key.format", columns, rows::fields_of(sink, columns));
}

rows::TableSpec with_raw_message_key(rows::TableSpec stored) {
  std::vector<std::string> unset;
  for (const auto& [key, value] : stored.options.all()) {
    if (key.starts_with("key.")) unset.push_back(key);
  }
  rows::TableOptions::Values set{{"key.format", "raw"}, {"value.fields-include", "EXCEPT_KEY"}};
  if (stored.options.text("connector") == "kafka") set["key.fields"] = kMessageKeyColumn;
  else stored.primary_key = {static_cast<std::uint32_t>(stored.columns.size())};
  stored.columns.push_back({kMessageKeyColumn, rows::DataType::of(rows::TypeId::Bytes)});
  return rows::with_options(std::move(stored), set, unset);
}

FormatRoundTrip::FormatRoundTrip(const rows::TableSpec& table, OperatorContext& context) {
  const rows::TableOptions& options = table.options;
  const std::string connector = options.required("connector");
  if (connector == "filesystem" && rows::is_builtin_format(options.required("format"))) {
    const rows::ColumnList columns = rows::physical_columns(table, table.partition_keys);
    rows::TableOptions lines = options;
    lines.set("csv.header", "false");
    add({rows::make_format(lines, "format"), columns, rows::fields_of(table, columns)}, context);
  }
  if (connector != "kafka" && connector != "upsert-kafka") return;
  const auto add_side = [&](const std::string& key, const rows::ColumnList& columns, const std::string& prefix) {
    if (options.required(key).ends_with("-confluent")) return;
    rows::Fields fields = rows::fields_of(table, columns);
    for (rows::Field& field : fields) field.name.erase(0, prefix.size());
    add(rows::message_side(options, key, columns, std::move(fields)), context);
  };
  const rows::ColumnList only_in_key = options.is("value.fields-include", "ALL") ? rows::ColumnList() : message_key_columns(table);
  add_side(options.has("format") ? "format" : "value.format", rows::physical_columns(table, only_in_key), "");
  if (!only_in_key.empty()) add_side("key.format", only_in_key, options.text("key.fields-prefix").value_or(""));
}

void FormatRoundTrip::add(rows::MessageSide side, OperatorContext& context) {
  rows::FormatReading reading{.fields = side.fields, .columns = {}};
  for (std::uint32_t i = 0; i < side.fields.size(); ++i) reading.columns.push_back({i});
  std::unique_ptr<rows::RowEncoder> encoder = side.format->topic_encoder(side.fields, "");
  rows::MakeDecoder decoders = side.format->decoders(reading, context);
  Side& added = sides_.emplace_back(Side{std::move(side), std::move(encoder), std::move(decoders), nullptr});
  added.decoder = added.decoders("a row of the trial", "");
}

rows::Vectors FormatRoundTrip::apply(rows::Vectors columns, std::size_t size) {
  for (const Side& one : sides_) {
    const rows::Vectors original = items_at(columns, one.side.columns);
    one.encoder->bind(original);
    rows::RowBytes bytes;
    std::vector<std::size_t> ends{0};
    for (std::size_t row = 0; row < size; ++row) {
      one.encoder->append(bytes, row, 1);
      ends.push_back(bytes.size());
    }
    rows::RowNumbers decoded_as;  // for each row, its index among the decoded ones
    for (std::size_t row = 0; row < size; ++row) {
      const std::size_t before = one.decoder->size();
      const bool fails = one.decoder->decode(message_row(bytes.view().substr(ends[row], ends[row + 1] - ends[row]), row)).has_value();
      decoded_as.push_back(!fails && one.decoder->size() == before + 1 ? static_cast<std::uint32_t>(before) : rows::kNoRow);
    }
    const rows::DecodedRows decoded = one.decoder->take();
    const bool is_complete = decoded.size == size && std::ranges::count(decoded_as, rows::kNoRow) == 0;
    for (std::size_t i = 0; i < original.size(); ++i) {
      if (is_complete) {
        columns[one.side.columns[i]] = decoded.columns[i];
        continue;
      }
      rows::Vector mixed = original[i]->empty_copy();
      for (std::size_t row = 0; row < size; ++row) {
        if (decoded_as[row] == rows::kNoRow) mixed.append(*original[i], row, 1);
        else mixed.append(*decoded.columns[i], decoded_as[row], 1);
      }
      columns[one.side.columns[i]] = rows::share(std::move(mixed));
    }
  }
  return columns;
}

}  // namespace weir::shell
