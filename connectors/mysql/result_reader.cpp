#include <weir/mysql/result_reader.hpp>

#include <algorithm>

#include <mysql.h>

#include <weir/base/operator_warning.hpp>
#include <weir/base/text.hpp>
#include <weir/connectors/format.hpp>
#include <weir/connectors/number_text.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/mysql/server_zone.hpp>
#include <weir/mysql/table_metadata.hpp>

namespace weir::mysql {

ResultReader::ResultReader(Connection& server, const ValueType& record, const ValueRules& rules)
    : server_(server), record_(record), rules_(rules), session_offset_(use_server_offset(server)), widened_(record.parts.size()) {}

std::string ResultReader::select_list(const std::string& from) {
  std::vector<std::string> items = relational::column_names(record_, "MySQL");
  const std::string query = "SELECT " + quote_names(items) + " FROM " + from + "\nLIMIT 0";
  if (mysql_real_query(server_.handle(), query.data(), query.size()) != 0) server_.fail();
  const std::unique_ptr<MYSQL_RES, decltype(&mysql_free_result)> result(mysql_store_result(server_.handle()), mysql_free_result);
  if (!result || result->field_count != items.size()) server_.fail();
  for (std::size_t i = 0; i < items.size(); ++i) {
    const std::string name = items[i] = quote_name(items[i]);
    widened_[i] = result->fields[i].type == MYSQL_TYPE_FLOAT;
    if (widened_[i]) items[i].append(" * 1e0 AS ").append(name);
    const bool is_instant = rules_.form_of(record_.parts[i]) == FieldForm::Instant;
    if (!rules_.is_zone_assumed || result->fields[i].type != (is_instant ? MYSQL_TYPE_DATETIME : MYSQL_TYPE_TIMESTAMP)) continue;
    if (const auto mismatch = find_zone_mismatch(server_, rules_.to_local)) warn("jdbc", zone_warning(*mismatch, record_.parts[i].name));
  }
  return joined(items, ", ");
}

void ResultReader::find_columns(const RowView& row) {
  const std::span columns(row.fields, row.size());
  for (const ValuePart& part : record_.parts) {
    const auto found =
        std::ranges::find(columns, ascii::lowercase(part.name), [](const MYSQL_FIELD& column) { return ascii::lowercase(column.name); });
    if (found == columns.end())
      throw PermanentFailure(server_.title() + ": the result of the query has no column '" + std::string(part.name) + "'");
    const Kind kind = part.type->kind == Kind::Optional ? part.type->element->kind : part.type->kind;
    sources_.push_back({static_cast<std::size_t>(found - columns.begin()), rules_.form_of(part), kind});
  }
}

Tuple ResultReader::tuple_of(const RowView& row) {
  if (sources_.empty()) find_columns(row);
  Tuple tuple(sources_.size());
  for (std::size_t i = 0; i < tuple.size(); ++i) {
    const Source& source = sources_[i];
    if (source.column >= row.size()) throw PermanentFailure(server_.title() + ": the results of the query have different columns");
    const std::optional<std::string_view> text = row[source.column];
    if (!text) continue;
    if (widened_[i]) weir::detail::append_number(tuple[i].emplace(), static_cast<float>(number_from<double>(*text).value_or(0)));
    else tuple[i] = convert(*text, row.fields[source.column], source);
  }
  return tuple;
}

std::optional<std::string> ResultReader::convert(std::string_view text, const MYSQL_FIELD& column, const Source& source) const {
  if (column.type == MYSQL_TYPE_BIT && source.form != FieldForm::Bytes) {
    std::uint64_t bits = 0;
    for (const char byte : text) bits = bits << 8 | static_cast<unsigned char>(byte);
    return std::to_string(bits);
  }
  if (column.type == MYSQL_TYPE_YEAR && source.kind == Kind::Date) return std::string(text) + "-01-01";
  const bool is_instant = column.type == MYSQL_TYPE_TIMESTAMP;
  if (!is_instant && column.type != MYSQL_TYPE_DATETIME && column.type != MYSQL_TYPE_DATE) return std::string(text);
  if (text.starts_with("0000-00-00") && source.kind != Kind::Text && rules_.zero_dates != ValueRules::ZeroDates::Fail)
    return rules_.zero_dates == ValueRules::ZeroDates::Round ? std::optional<std::string>("0001-01-01") : std::nullopt;
  const bool to_instant = source.form == FieldForm::Instant;
  const std::optional<Timestamp> time = is_instant || to_instant ? parse_timestamp(text) : std::nullopt;
  if (!time) return std::string(text);
  const Timestamp instant = is_instant ? *time - session_offset_ : rules_.instant_of(*time);
  std::string converted;
  append_datetime(converted, to_instant ? instant : rules_.local_of(instant));
  return converted;
}

}  // namespace weir::mysql
