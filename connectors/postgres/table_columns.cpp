#include <weir/postgres/table_columns.hpp>

#include <algorithm>

#include <weir/base/text.hpp>
#include <weir/connectors/number_kinds.hpp>
#include <weir/connectors/number_text.hpp>
#include <weir/encoding/json_tokens.hpp>
#include <weir/postgres/value_text.hpp>

namespace weir::postgres {
namespace {

using ColumnForm = TableColumn::Form;

/// Follows domains and arrays down to the type of the values.
std::string columns_query(const std::string& table) {
  return "WITH RECURSIVE kinds (relation, number, type, in_array) AS ("
         "SELECT attrelid, attnum, atttypid, false FROM pg_attribute WHERE attrelid = to_regclass(" +
         quote_text(quote_table(table)) +
         ") AND attnum > 0 AND NOT attisdropped UNION ALL "
         "SELECT relation, number, CASE typtype WHEN 'd' THEN typbasetype ELSE typelem END, in_array OR typtype <> 'd' "
         "FROM kinds JOIN pg_type ON pg_type.oid = type WHERE typtype = 'd' OR typoutput = 'array_out'::regproc) "
         "SELECT attname, format_type(atttypid, atttypmod), format_type(type, -1), base.typcategory, in_array, "
         "attgenerated <> '', attidentity = 'a', relkind <> 'v' AND NOT row_security_active(relation) "
         "FROM kinds JOIN pg_type base ON base.oid = type AND base.typtype <> 'd' AND base.typoutput <> 'array_out'::regproc "
         "JOIN pg_attribute ON attrelid = relation AND attnum = number "
         "JOIN pg_class ON pg_class.oid = relation ORDER BY number";
}

ColumnForm form_of_type(std::string_view type, std::string_view category) {
  if (type == "bytea") return ColumnForm::Bytes;
  if (type == "jsonb") return ColumnForm::Jsonb;
  if (category == "D") return type.starts_with("time ") ? ColumnForm::TimeOfDay : ColumnForm::Time;
  if (category == "T") return ColumnForm::Interval;
  if (category == "N") return ColumnForm::Number;
  return category == "B" ? ColumnForm::Bool : ColumnForm::Other;
}

bool is_compound(Kind kind) { return kind == Kind::Record || kind == Kind::Tuple || kind == Kind::Map; }

bool takes_bytes(const TableColumn& column, const FieldShape& field) {
  return column.form == ColumnForm::Bytes && field.lists > 0 && (field.kind == Kind::UInt8 || field.kind == Kind::Int8);
}

/// The elements of a list as column_text() writes it.
std::vector<std::string_view> staged_elements(std::string_view list) {
  std::vector<std::string_view> elements;
  std::size_t depth = 0;
  bool quoted = false;
  for (std::size_t at = 1, begin = 1; at < list.size(); ++at) {
    const char c = list[at];
    if (c == '\\') {
      ++at;
    } else if (c == '"') {
      quoted = !quoted;
    } else if (!quoted && depth == 0 && (c == ',' || c == ']')) {
      if (at > begin) elements.push_back(list.substr(begin, at - begin));
      begin = at + 1;
    } else if (!quoted) {
      if (c == '[' || c == '{') ++depth;
      if (c == ']' || c == '}') --depth;
    }
  }
  return elements;
}

/// Decodes a JSON string.
std::string staged_string(std::string_view json) {
  std::string room(json.size() + kTextRoom, '\0');
  std::string_view text;
  return std::string(JsonTokens(json, room.data(), kLenientJson).quoted(text) ? text : json);
}

/// Neither text nor jsonb can hold a zero byte.
std::string without_zeros(std::string_view json) {
  constexpr std::string_view kZero = "\\u0000";
  std::string text(json);
  for (std::size_t at = 0; (at = text.find('\\', at)) != std::string::npos; at += 2) {
    if (text.compare(at, kZero.size(), kZero) == 0) text.replace(at, kZero.size(), "\uFFFD");
  }
  return text;
}

/// Of a list of numbers: JSON has only the finite ones.
std::string with_nulls(std::string_view list) {
  std::string text(list);
  for (const std::string_view word : {"NaN", "-Infinity", "Infinity"}) {
    for (std::size_t at = 0; (at = text.find(word, at)) != std::string::npos;) text.replace(at, word.size(), "null");
  }
  return text;
}

/// A column of integers takes 4 and refuses 4.00.
std::string_view without_zero_fraction(std::string_view number) {
  const std::size_t last = number.find_last_not_of('0');
  return last != std::string_view::npos && number[last] == '.' ? number.substr(0, last) : number;
}

std::string plain_for(const TableColumn& column, const FieldShape& field, std::string_view text) {
  const ColumnForm form = column.form;
  const Kind kind = field.kind;
  if (is_decimal(kind) && column.is_integer) return std::string(without_zero_fraction(text));
  if (const auto date = kind == Kind::Date ? parse_date(text) : std::nullopt) return date_text(*date);
  if (const auto time = kind == Kind::Timestamp ? parse_timestamp(text) : std::nullopt) return timestamp_text(*time);
  if (field.symbols && form == ColumnForm::Number) {
    if (const auto symbol = field.symbols->find(std::string(text)); symbol != field.symbols->end()) return std::to_string(symbol->second);
  }
  if (kind == Kind::Duration && form == ColumnForm::Interval) {
    if (const auto duration = read_duration(text)) return interval_text(*duration);
  }
  if (const auto time = kind == Kind::Time ? parse_event_time(text) : std::nullopt) {
    if (form == ColumnForm::Number) return std::to_string(time->ms);
    if (*time == EventTime::max()) return "infinity";
    if (*time == EventTime::min()) return "-infinity";
  }
  return std::string(text);
}

std::string staged_bytes(std::string_view list) {
  std::string bytes;
  for (std::string_view element : staged_elements(list)) bytes += static_cast<char>(take_number<int>(element).value_or(0));
  return bytea_text(bytes);
}

/// `lists`: how many of the field's are nested in `list`, with itself.
void append_array(std::string& out, const TableColumn& column, const FieldShape& field, std::string_view list, std::uint32_t lists) {
  out += '{';
  for (const std::string_view element : staged_elements(list)) {
    if (out.back() != '{') out += ',';
    if (element == "null") out += "NULL";
    else if (lists == 2 && takes_bytes(column, field)) append_array_item(out, staged_bytes(element));
    else if (lists > 1) append_array(out, column, field, element, lists - 1);
    else if (element.starts_with('"')) append_array_item(out, plain_for(column, field, staged_string(element)));
    else append_array_item(out, plain_for(column, field, element));
  }
  out += '}';
}

}  // namespace

FieldShape shape_of(std::string_view name, const ValueType& type) {
  FieldShape shape{std::string(name)};
  const ValueType* inner = &type;
  for (; inner->kind == Kind::Optional || inner->kind == Kind::List; inner = inner->element)
    shape.lists += inner->kind == Kind::List ? 1 : 0;
  shape.kind = inner->kind;
  if (!inner->symbols.empty()) shape.symbols.emplace();
  for (const EnumSymbol& symbol : inner->symbols) shape.symbols->emplace(symbol.name, symbol.number);
  return shape;
}

const TableColumn* TableColumns::find(std::string_view name) const {
  const auto found = std::ranges::find(columns, name, &TableColumn::name);
  return found == columns.end() ? nullptr : &*found;
}

TableColumns columns_of(Connection& server, const std::string& table) {
  const std::vector<Tuple> rows = table.empty() ? std::vector<Tuple>() : server.run(columns_query(table));
  if (rows.empty()) {
    server.find_table(table);
    throw Failure(server.title() + ": '" + table + "' has no columns");  // it may have been replaced at this moment
  }
  TableColumns found{{}, rows.front().back() == "t"};
  for (const Tuple& row : rows) {
    const auto text = [&](std::size_t column) { return row.at(column).value_or(""); };
    const bool is_integer = text(2) == "smallint" || text(2) == "integer" || text(2) == "bigint";
    found.columns.push_back({text(0), text(1), form_of_type(text(2), text(3)), text(4) == "t", text(5) == "t", text(6) == "t", is_integer});
  }
  return found;
}

bool can_hold(const TableColumn& column, const FieldShape& field) {
  const auto is_none_of = [&](std::initializer_list<ColumnForm> forms) { return std::ranges::count(forms, column.form) == 0; };
  if (field.lists == 0 && field.kind == Kind::Text) return true;
  if (column.is_array && field.lists == 0) return false;
  if (is_compound(field.kind) || (field.lists > 0 && !column.is_array))
    return is_none_of({ColumnForm::Bool, ColumnForm::Number, ColumnForm::Time, ColumnForm::TimeOfDay, ColumnForm::Interval});
  switch (field.kind) {
    case Kind::Bool: return is_none_of({ColumnForm::Number, ColumnForm::Time, ColumnForm::TimeOfDay, ColumnForm::Interval});
    case Kind::Duration: return is_none_of({ColumnForm::Bool, ColumnForm::Time, ColumnForm::TimeOfDay});
    case Kind::Time: return is_none_of({ColumnForm::Bool, ColumnForm::Interval});
    case Kind::Decimal64:
    case Kind::Decimal128: return is_none_of({ColumnForm::Bool, ColumnForm::Time, ColumnForm::TimeOfDay, ColumnForm::Interval});
    case Kind::Date:
    case Kind::Timestamp: return is_none_of({ColumnForm::Bool, ColumnForm::Number, ColumnForm::TimeOfDay, ColumnForm::Interval});
    case Kind::TimeOfDay: return is_none_of({ColumnForm::Bool, ColumnForm::Number, ColumnForm::Time});
    default: return true;
  }
}

bool needs_conversion(const TableColumn& column, const FieldShape& field) {
  if (field.lists > 0 && (column.is_array || is_real(field.kind) || takes_bytes(column, field))) return true;
  if (field.lists > 0 || is_compound(field.kind)) return column.form == ColumnForm::Jsonb;
  return (field.kind == Kind::Duration && column.form == ColumnForm::Interval) ||
         ((field.kind == Kind::Time || field.symbols) && column.form == ColumnForm::Number) ||
         (is_decimal(field.kind) && column.is_integer);
}

std::string text_for(const TableColumn& column, const FieldShape& field, std::string_view text) {
  if (!needs_conversion(column, field)) return std::string(text);
  if (field.lists == 0) return is_compound(field.kind) ? without_zeros(text) : plain_for(column, field, text);
  if (column.is_array) {
    std::string array;
    append_array(array, column, field, without_zeros(text), field.lists);
    return array;
  }
  if (field.lists == 1 && takes_bytes(column, field)) return staged_bytes(text);
  return is_real(field.kind) ? with_nulls(text) : without_zeros(text);
}

}  // namespace weir::postgres
