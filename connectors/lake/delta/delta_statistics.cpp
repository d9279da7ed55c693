//   stats := {"numRecords": n, "minValues": columns, "maxValues": columns, "nullCount": columns, "tightBounds": boolean}
//   columns := {stored name: value | columns, ...}
#include <algorithm>
#include <cmath>

#include <weir/connectors/number_text.hpp>
#include <weir/encoding/utf8.hpp>
#include <weir/lake/delta_library.hpp>

namespace weir::lake::delta {
namespace {

constexpr int kMicrosPerMs = 1'000;

enum class Statistic : std::uint8_t { Bound, Count };

ParquetField statistic_columns(std::string name, const TableField& row, Statistic statistic) {
  ParquetField columns{std::move(name), ParquetType::Struct, true};
  for (const TableField& field : row.children) {
    if (field.type == ParquetType::Struct) {
      ParquetField inner = statistic_columns(field.stored_name(), field, statistic);
      if (!inner.children.empty()) columns.children.push_back(std::move(inner));
    } else if (statistic == Statistic::Count) {
      columns.children.push_back({field.stored_name(), ParquetType::Integer, true});
    } else if (!field.is_nested() && field.type != ParquetType::Bytes && field.type != ParquetType::Boolean) {
      ParquetField& bound = columns.children.emplace_back(stored_field(field));
      bound.nullable = true;
      bound.id = -1;
    }
  }
  return columns;
}

/// Turns the numbers and booleans of a JSON text into strings.
std::string with_quoted_literals(std::string_view json) {
  constexpr std::string_view kSeparators = "{}[],: \t\r\n";
  std::string quoted;
  for (std::size_t begin = 0, end = 1; begin < json.size(); begin = end++) {
    const bool is_literal = json[begin] != '"' && kSeparators.find(json[begin]) == std::string_view::npos;
    if (is_literal) end = std::min(json.find_first_of(kSeparators, begin), json.size());
    if (json[begin] == '"') {
      while (end < json.size() && json[end] != '"') end += json[end] == '\\' ? 2 : 1;
      ++end;
    }
    const std::string_view token = json.substr(begin, end - begin);
    const std::string_view quote = is_literal && token != "null" ? "\"" : "";
    quoted.append(quote).append(token).append(quote);
  }
  return quoted;
}

Scalar statistic_at(const Json& columns, const ColumnPath& path, const ParquetField& type) {
  const Json* value = &columns;
  for (const std::string& name : path) value = &member(*value, name);
  return value->is_string() ? parse_value(type, value->get_ref<const std::string&>()) : Scalar();
}

/// Moves a bound outwards by the error that it may have. `direction` is -1 for a minimum, and 1 for a maximum.
Scalar safe_bound(Scalar bound, ParquetType type, int direction) {
  constexpr double kFloatError = 0x1p-23;                     // relative: a double may have been a float when the file was written
  constexpr std::int64_t kDoubleRange = 100'000'000'000'000;  // delta-rs computes the bounds of decimals as doubles
  if (auto* real = std::get_if<double>(&bound)) {
    if (!std::isfinite(*real)) return {};
    if (type == ParquetType::Double) *real += direction * (std::abs(*real) * kFloatError + std::numeric_limits<float>::denorm_min());
  } else if (auto* number = std::get_if<Int128>(&bound)) {
    if (type == ParquetType::Timestamp) *number += direction * (kMicrosPerMs - 1);
    if (type == ParquetType::Decimal && (*number == INT64_MAX || *number == INT64_MIN)) return {};  // may be saturated
    if (type == ParquetType::Decimal) *number += direction * (std::max(*number, -*number) / kDoubleRange);
  } else if (auto* text = std::get_if<std::string>(&bound)) {
    // The bound may be a prefix. Older writers append U+FFFD to it, which is not the greatest character, and write half a pair as '?'.
    if (text->ends_with("\xef\xbf\xbd")) text->resize(text->size() - 3);
    if (text->ends_with('?')) text->pop_back();
    if (direction > 0) *text += '\xff';
  }
  return bound;
}

/// `path` begins with the name of the statistic. Does nothing if the table has no such field.
void set_statistic(Json& statistics, const ParquetField& type, const ColumnPath& path, Scalar value) {
  const ParquetField* field = &type;
  Json* target = &statistics;
  for (const std::string& name : path) {
    const auto child = std::ranges::find(field->children, name, &ParquetField::name);
    if (child == field->children.end()) return;
    field = &*child;
    target = &(*target)[name];
  }
  // Readers expect milliseconds, but not all of them allow for a maximum that was rounded down.
  if (auto* micros = std::get_if<Int128>(&value); micros != nullptr && field->type == ParquetType::Timestamp)
    *micros = in_unit(*micros + (path[0] == "maxValues" ? kMicrosPerMs - 1 : 0), 1, kMicrosPerMs) * kMicrosPerMs;
  if (is_portable(*field, value)) *target = value_text(*field, value);
}

}  // namespace

ParquetField statistics_type(const TableState& table) {
  TableField data = table_schema(table);
  for (const TableField& column : partition_columns(table, data)) std::erase(data.children, column);
  ParquetField type{"stats_parsed", ParquetType::Struct, true};
  type.children = {{"numRecords", ParquetType::Integer, true},
                   statistic_columns("minValues", data, Statistic::Bound),
                   statistic_columns("maxValues", data, Statistic::Bound),
                   statistic_columns("nullCount", data, Statistic::Count)};
  if (supports(table, "deletionVectors")) type.children.push_back({"tightBounds", ParquetType::Boolean, true});
  std::erase_if(type.children, [](const ParquetField& field) { return field.is_nested() && field.children.empty(); });
  return type;
}

Json parse_statistics(const Json& add) {
  const Json& text = member(add, "stats");
  if (!text.is_string()) return nullptr;
  Json statistics = Json::parse(with_quoted_literals(text.get_ref<const std::string&>()), nullptr, false);
  if (!statistics.is_object()) return nullptr;
  return statistics;
}

std::string statistics_text(const Json& statistics, const ParquetField& type) {
  if (statistics.is_null()) return {};
  if (type.is_nested()) {
    std::string members;
    for (const ParquetField& field : type.children) {
      const std::string value = statistics_text(member(statistics, field.name), field);
      if (!value.empty()) members.append(members.empty() ? "" : ",").append(Json(field.name).dump()).append(":").append(value);
    }
    return "{" + members + "}";
  }
  if (!statistics.is_string()) return statistics.dump();
  const auto& text = statistics.get_ref<const std::string&>();
  if (!is_utf8(text) || !is_portable(type, parse_value(type, text))) return {};
  return type.type == ParquetType::Text || type.type == ParquetType::Date || type.type == ParquetType::Timestamp ? statistics.dump() : text;
}

std::string statistics_text(const TableFile& file, const ParquetField& type) {
  Json statistics{{"numRecords", file.rows}, {"tightBounds", true}};
  for (const ColumnStatistics& column : file.columns) {
    const auto set = [&](const char* statistic, const Scalar& value) {
      ColumnPath path = column.path;
      path.insert(path.begin(), statistic);
      set_statistic(statistics, type, path, value);
    };
    if (column.nulls) set("nullCount", Int128{*column.nulls});
    if (column.nans > 0) continue;  // engines order NaN differently
    set("minValues", column.lower);
    set("maxValues", column.upper);
  }
  return statistics_text(statistics, type);
}

std::int64_t record_count(const Json& statistics) {
  const Json& count = member(statistics, "numRecords");
  return count.is_string() ? std::max<std::int64_t>(number_from<std::int64_t>(count.get<std::string>()).value_or(-1), -1) : -1;
}

ColumnRange column_range(const Json& statistics, const ColumnPath& path, const TableField& field) {
  ColumnRange range;
  if (field.type == ParquetType::Bytes) return range;  // the protocol defines no text for its bounds
  const ParquetField type = stored_field(field);
  range.lower = safe_bound(statistic_at(member(statistics, "minValues"), path, type), field.type, -1);
  range.upper = safe_bound(statistic_at(member(statistics, "maxValues"), path, type), field.type, 1);
  const Scalar count = statistic_at(member(statistics, "nullCount"), path, {.type = ParquetType::Integer});
  if (const auto* nulls = std::get_if<Int128>(&count); nulls != nullptr && *nulls >= 0) {
    range.may_have_nulls = *nulls != 0;
    range.may_have_values = *nulls != record_count(statistics);
  }
  return range;
}

}  // namespace weir::lake::delta
