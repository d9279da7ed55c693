#include <weir/tables/field_reader.hpp>

#include <algorithm>
#include <charconv>

#include <weir/connectors/format.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/encoding/base64.hpp>

namespace weir::rows {
namespace {

FieldReader::FastPath fast_path_of(const DataType& type) {
  using enum FieldReader::FastPath;
  if (type.is_text()) return Text;
  if (type.is_timestamp()) return type.storage() == Storage::Int64 ? Millis : Nanos;
  switch (type.id) {
    case TypeId::Boolean: return Boolean;
    case TypeId::Int: return Int;
    case TypeId::BigInt: return BigInt;
    case TypeId::Double: return Double;
    case TypeId::Date: return Date;
    case TypeId::Decimal: return type.storage() == Storage::Int64 ? Decimal : None;
    default: return None;
  }
}

/// [+-] digits [. digits] [e [+-] digits], where one of the first two runs of digits may be empty.
bool is_decimal_number(std::string_view text) {
  TextInput in{text};
  in.take_one_of("+-");
  const std::size_t whole = in.digits().size();
  if (whole + (in.take('.') ? in.digits().size() : 0) == 0) return false;
  if (!in.take_one_of("eE")) return in.rest.empty();
  in.take_one_of("+-");
  return !in.digits().empty() && in.rest.empty();
}

}  // namespace

FieldReader::FieldReader(ReadColumn& column, Dialect dialect, TimeStandard standard, FieldValues values)
    : column_(&column),
      dialect_(dialect),
      is_exact_(values == FieldValues::Exact),
      fast_path_(fast_path_of(column.type())),
      precision_(static_cast<unsigned>(column.type().precision)),
      scale_(static_cast<unsigned>(column.type().scale)),
      timestamps_(standard, column.type()) {
  if (dialect == Dialect::Csv) timestamps_.allow_zone();  // ISO 8601 is Weir's own option there
}

template <class T>
bool FieldReader::put_found(const std::optional<T>& value, std::size_t row) {
  if (value) column_->put(row, *value);
  return value.has_value();
}

bool FieldReader::read(std::string_view text, std::size_t row) {
  const bool is_csv = dialect_ == Dialect::Csv;
  switch (column_->type().id) {
    case TypeId::Null: return true;
    case TypeId::Char:
    case TypeId::VarChar: column_->put(row, Text(text)); return true;
    case TypeId::Boolean: return read_boolean(trimmed(text), row);
    case TypeId::Bytes: {
      const auto bytes = text.size() % 4 == 0 ? bytes_from_base64(text) : std::nullopt;
      if (bytes) column_->put(row, Text(*bytes));
      return bytes.has_value();
    }
    case TypeId::Float: return put_found(float_from(spelled_real(text)), row);
    case TypeId::Double: return put_found(double_from(spelled_real(text)), row);
    case TypeId::Decimal: return read_decimal(is_csv ? text : trimmed(text), row);
    case TypeId::Date: return put_found(is_csv && !is_exact_ ? read_lenient_date(text) : read_iso_date(text), row);
    case TypeId::Time: return read_time(text, row);
    case TypeId::Timestamp:
    case TypeId::TimestampLtz: {
      const auto moment = timestamps_.read(is_csv ? trimmed(text) : text);
      if (moment) column_->put_integer(row, fast_path_ == FastPath::Millis ? Int128{moment->ms} : moment->all_nanos());
      return moment.has_value();
    }
    default: return !column_->type().is_nested() && read_integer(trimmed(text), row);
  }
}

const char* FieldReader::fast_date(const char* at, std::size_t row) {
  const auto days = read_fast_date(at);
  column_->entry<std::int32_t>(row) = days.value_or(0);
  return days ? at + kFastDateBytes : nullptr;
}

bool FieldReader::read_boolean(std::string_view text, std::size_t row) {
  const std::optional<bool> truth = is_exact_ ? boolean_from(text) : std::ranges::equal(text, std::string_view("true"), {}, ascii::lower);
  if (truth) column_->put(row, std::uint8_t{*truth});
  return truth.has_value();
}

/// Java's spelling of what C and Python write as inf and nan.
std::string_view FieldReader::spelled_real(std::string_view text) const {
  const auto is = [text](std::string_view word) { return std::ranges::equal(text, word, {}, ascii::lower); };
  if (!is_exact_) return text;
  if (is("nan")) return "NaN";
  if (is("inf")) return "Infinity";
  return is("-inf") ? "-Infinity" : text;
}

bool FieldReader::read_integer(std::string_view text, std::size_t row) {
  const std::size_t last = is_exact_ ? text.find_last_not_of('0') : std::string_view::npos;
  if (last != std::string_view::npos && text[last] == '.') text = text.substr(0, last);  // pandas writes 1.0 in a column with gaps
  if (text.size() > 1 && text.front() == '+' && text[1] != '-') text.remove_prefix(1);
  std::int64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) return false;
  const TypeId id = column_->type().id;
  const int bits = id == TypeId::TinyInt ? 8 : id == TypeId::SmallInt ? 16 : column_->storage() == Storage::Int32 ? 32 : 64;
  if (number >> (bits - 1) != number >> 63) return false;
  column_->put_integer(row, number);
  return true;
}

bool FieldReader::read_decimal(std::string_view text, std::size_t row) {
  const Result<Int128> units = parse_decimal(text, column_->type().digits(), Rounding::HalfAwayFromZero);
  if (units) column_->put_integer(row, *units);
  return units || (!is_exact_ && is_decimal_number(text));
}

bool FieldReader::read_time(std::string_view text, std::size_t row) {
  if (dialect_ == Dialect::Json) return put_found(read_time_of_day(text, TimeStandard::Sql), row);
  auto ms = read_time_of_day(text, TimeStandard::Iso);
  if (ms && precision_ < kMillisPrecision) *ms -= static_cast<std::int32_t>(*ms % kTens[kMillisPrecision - precision_]);
  return put_found(ms, row);
}

std::string FieldReader::complaint(std::string_view text, const char* standard_option) const {
  const DataType& type = column_->type();
  std::string message = quoted_excerpt(text) + " is not a valid " + to_text(type.or_null());
  if (type.is_timestamp()) message += " such as '" + timestamps_.example() + "'";
  if (type.id == TypeId::Bytes) message += " in base64";
  if (type.id == TypeId::Date) message += " such as '2025-05-06'";
  if (dialect_ == Dialect::Csv && text.empty()) return message + "; to read it as NULL, set 'csv.null-literal' = ''";
  const bool is_iso = type.is_timestamp() && TimestampTexts(TimeStandard::Iso, type).read(text);
  return is_iso ? message + "; set " + standard_option + " to 'ISO-8601'" : message;
}

}  // namespace weir::rows
