#include <algorithm>
#include <array>
#include <cmath>

#include <arrow/array/array_binary.h>
#include <arrow/array/array_nested.h>
#include <arrow/array/array_primitive.h>
#include <arrow/util/float16.h>

#include <weir/base/mapped.hpp>
#include <weir/encoding/text_scan.hpp>
#include <weir/parquet/library.hpp>

namespace weir {
namespace {

[[noreturn]] void refuse_stored(const ColumnMatch& match, const std::string& what) {
  throw PermanentFailure("its column '" + match.path + "' has " + what);
}

[[noreturn]] void refuse_lossy(const ColumnMatch& match, const std::string& value) {
  refuse_stored(match, value + ", which does not fit " + type_name(*match.wanted) + "; declare it as " + match.stored_type);
}

int stored_scale(const arrow::DataType& type) {
  return type.id() == arrow::Type::DECIMAL128 ? static_cast<const arrow::DecimalType&>(type).scale() : 0;
}

[[noreturn]] void refuse_number(const ColumnMatch& match, Scaled number) {
  std::string digits;
  append_decimal(digits, number);
  refuse_lossy(match, digits);
}

template <class Stored, class Wide>
std::vector<Wide> widened(const arrow::Array& array) {
  const auto* const first = array.data()->GetValues<Stored>(1);
  return {first, first + array.length()};
}

std::vector<Int128> stored_integers(const arrow::Array& array) {
  switch (array.type_id()) {
    case arrow::Type::INT8: return widened<std::int8_t, Int128>(array);
    case arrow::Type::INT16: return widened<std::int16_t, Int128>(array);
    case arrow::Type::INT32:
    case arrow::Type::DATE32:
    case arrow::Type::TIME32: return widened<std::int32_t, Int128>(array);
    case arrow::Type::UINT8: return widened<std::uint8_t, Int128>(array);
    case arrow::Type::UINT16: return widened<std::uint16_t, Int128>(array);
    case arrow::Type::UINT32: return widened<std::uint32_t, Int128>(array);
    case arrow::Type::UINT64: return widened<std::uint64_t, Int128>(array);
    case arrow::Type::DECIMAL128: return widened<Int128, Int128>(array);
    case arrow::Type::BOOL: break;
    default: return widened<std::int64_t, Int128>(array);
  }
  std::vector<Int128> flags(array.length());
  for (std::int64_t row = 0; row < array.length(); ++row) flags[row] = static_cast<const arrow::BooleanArray&>(array).Value(row) ? 1 : 0;
  return flags;
}

std::vector<double> stored_reals(const arrow::Array& array) {
  if (array.type_id() == arrow::Type::DOUBLE) return widened<double, double>(array);
  if (array.type_id() == arrow::Type::FLOAT) return widened<float, double>(array);
  if (array.type_id() != arrow::Type::HALF_FLOAT) {
    const std::vector<Int128> integers = stored_integers(array);
    const int scale = stored_scale(*array.type());
    if (scale == 0) return {integers.begin(), integers.end()};
    return mapped(integers, [scale](Int128 units) { return nearest_double({units, scale}); });
  }
  std::vector<double> halves = widened<std::uint16_t, double>(array);
  for (double& half : halves) half = arrow::util::Float16::FromBits(static_cast<std::uint16_t>(half)).ToDouble();
  return halves;
}

void read_reals(const ColumnMatch& match, const arrow::Array& array, ParquetColumn& column) {
  column.reals = stored_reals(array);
  if (match.wanted->type == ParquetType::Double || array.type_id() == arrow::Type::FLOAT) return;
  for (std::size_t row = 0; row < column.size(); ++row) {
    const double real = column.reals[row];
    if (column.nulls[row] == 0 && !std::isnan(real) && static_cast<float>(real) != real) refuse_lossy(match, std::to_string(real));
  }
}

/// pandas stores integers with gaps as doubles.
std::vector<Int128> whole_numbers(const ColumnMatch& match, const arrow::Array& array, std::span<const std::uint8_t> nulls) {
  constexpr double kBeyondIntegers = 0x1p64;
  std::vector<Int128> integers;
  for (const double stored : stored_reals(array)) {
    const double real = nulls[integers.size()] == 0 ? stored : 0;
    if (std::trunc(real) != real || std::abs(real) >= kBeyondIntegers) refuse_lossy(match, std::to_string(real));
    integers.push_back(static_cast<Int128>(real));
  }
  return integers;
}

void require_within(const ColumnMatch& match, const ParquetColumn& column, Int128 least, Int128 beyond) {
  for (const Int128 number : column.integers) {
    if (number < least || number >= beyond) refuse_number(match, {number, match.wanted->digits.scale});
  }
}

void convert_decimals(const ColumnMatch& match, const arrow::DataType& type, ParquetColumn& column) {
  const DecimalType digits = match.wanted->type == ParquetType::Decimal ? match.wanted->digits : DecimalType{38, 0};
  const int scale = stored_scale(type);
  if (scale == digits.scale) {
    Int128 beyond = 1;
    for (int digit = 0; digit < digits.precision; ++digit) beyond *= 10;
    return require_within(match, column, 1 - beyond, beyond);
  }
  for (Int128& units : column.integers) {
    const Result<Int128> rescaled = rescale({units, scale}, digits, Rounding::Refuse);
    if (!rescaled) refuse_number(match, {units, scale});
    units = *rescaled;
  }
}

void convert_times(const ColumnMatch& match, const ReadArrays& arrays, ParquetColumn& column) {
  const std::int64_t unit_ns = arrays.values->type_id() == arrow::Type::DATE32 ? ParquetField::kDays : unit_ns_of(*arrays.values->type());
  if (match.wanted->type == ParquetType::Time) require_within(match, column, 0, ParquetField::kDays / unit_ns + 1);
  change_unit(column.integers, unit_ns, match.wanted->unit_ns);
  column.was_int96 = match.is_int96;
  if (!match.is_int96 || match.wanted->unit_ns != 1) return;
  const auto* wrapped = arrays.nanos->data()->GetValues<std::uint64_t>(1);
  for (Int128& nanos : column.integers) {
    if (const std::uint64_t rest = *wrapped++ - static_cast<std::uint64_t>(nanos); rest < ParquetField::kMicros) nanos += rest;
  }
}

/// pandas stores dates as timestamps.
void convert_midnights(const ColumnMatch& match, const arrow::DataType& type, ParquetColumn& column) {
  const std::int64_t per_day = ParquetField::kDays / unit_ns_of(type);
  for (Int128& count : column.integers) {
    if (count % per_day != 0) refuse_lossy(match, "a time other than midnight");
    count /= per_day;
  }
  require_within(match, column, INT32_MIN, INT32_MAX);
}

bool always_fits(const arrow::DataType& stored, const ParquetField& wanted) {
  return arrow::is_integer(stored.id()) && arrow::is_signed_integer(stored.id()) == wanted.is_signed && stored.bit_width() <= wanted.bits;
}

void read_integers(const ColumnMatch& match, const ReadArrays& arrays, ParquetColumn& column) {
  const ParquetField& wanted = *match.wanted;
  const arrow::DataType& type = *arrays.values->type();
  column.integers = arrow::is_floating(type.id()) ? whole_numbers(match, *arrays.values, column.nulls) : stored_integers(*arrays.values);
  if (column.has_nulls()) {
    const std::uint8_t* null = column.nulls.data();
    for (Int128& number : column.integers) number &= Int128{*null++} - 1;  // 0 for a NULL, without a branch
  }
  if (wanted.type == ParquetType::Decimal || stored_scale(type) != 0) convert_decimals(match, type, column);
  if (wanted.type == ParquetType::Integer && !always_fits(type, wanted)) {
    const Int128 beyond = Int128{1} << (wanted.bits - (wanted.is_signed ? 1 : 0));
    require_within(match, column, wanted.is_signed ? -beyond : 0, beyond);
  }
  if (wanted.type == ParquetType::Date && type.id() == arrow::Type::TIMESTAMP) convert_midnights(match, type, column);
  if (wanted.type == ParquetType::Time || wanted.type == ParquetType::Timestamp) convert_times(match, arrays, column);
}

template <class Array>
void read_ends(const Array& array, ParquetColumn& column) {
  column.ends.resize(column.size());
  const std::int32_t* const offsets = array.raw_value_offsets();
  std::transform(offsets + 1, offsets + 1 + column.size(), column.ends.begin(),
                 [first = *offsets](std::int32_t end) { return end - first; });
}

void read_texts(const ColumnMatch& match, const arrow::Array& array, ParquetColumn& column) {
  if (array.type_id() == arrow::Type::FIXED_SIZE_BINARY) {
    const bool spells_uuids = match.is_uuid && match.wanted->type == ParquetType::Text;
    for (std::int64_t row = 0; row < array.length(); ++row) {
      const std::string_view bytes = static_cast<const arrow::FixedSizeBinaryArray&>(array).GetView(row);
      if (column.nulls[row] != 0) column.add_text("");
      else if (spells_uuids) column.add_text(uuid_text(bytes));
      else column.add_text(bytes);
    }
  } else {
    const auto& texts = static_cast<const arrow::BinaryArray&>(array);
    read_ends(texts, column);
    column.bytes.assign(texts.GetView(0).begin(), column.ends.back());
  }
  if (match.wanted->type == ParquetType::Bytes || is_ascii(column.bytes)) return;
  for (std::size_t row = 0; row < column.size(); ++row) {
    if (!is_utf8(column.text(row))) refuse_stored(match, "a string that is not UTF-8; read it as bytes");
  }
}

template <class Step>
ReadArrays inner_arrays(const ReadArrays& arrays, Step step) {
  return {step(*arrays.values), arrays.nanos ? step(*arrays.nanos) : nullptr};
}

ParquetColumn null_column(const ParquetField& field, std::size_t rows) {
  ParquetColumn column(field);
  while (column.size() < rows) column.add_null(field);
  return column;
}

ParquetColumn absent_column(const ColumnMatch& match, std::span<const std::uint8_t> outer_nulls) {
  ParquetColumn column(*match.wanted);
  for (const std::uint8_t is_null : outer_nulls) {
    if (match.constant && is_null == 0) column.add(*match.constant, 0);
    else column.add_null(*match.wanted);
  }
  return column;
}

void read_fields(const ColumnMatch& match, const ReadArrays& arrays, ParquetColumn& column) {
  for (std::size_t i = 0; const ColumnMatch& child : match.children) {
    const auto field = [&](const arrow::Array& array) {
      auto found = static_cast<const arrow::StructArray&>(array).GetFieldByName(child.stored_name);
      if (!found) refuse_stored(child, "no unique name");
      return found;
    };
    column.children[i++] =
        child.is_stored ? to_column(child, inner_arrays(arrays, field), column.nulls) : absent_column(child, column.nulls);
  }
}

void read_lists(const ColumnMatch& match, const ReadArrays& arrays, ParquetColumn& column) {
  read_ends(static_cast<const arrow::ListArray&>(*arrays.values), column);
  const auto elements = [&](const arrow::Array& array) {
    const auto& lists = static_cast<const arrow::ListArray&>(array);
    return lists.values()->Slice(lists.value_offset(0), static_cast<std::int64_t>(column.ends.back()));
  };
  column.children[0] = to_column(match.children[0], inner_arrays(arrays, elements));
}

/// Adds the array's NULLs to those of the struct around it.
void read_nulls(const ColumnMatch& match, const arrow::Array& array, std::span<std::uint8_t> nulls) {
  if (array.null_count() == 0) return;
  const std::uint8_t* const valid = array.null_bitmap_data();  // the type NA has none
  unsigned added = 0;
  for (std::uint64_t bit = array.offset(); std::uint8_t& null : nulls) {
    const unsigned is_null = valid == nullptr ? 1 : ~(valid[bit / 8] >> bit % 8) & 1;
    added |= is_null & ~null;
    null |= is_null;
    ++bit;
  }
  if (added != 0 && !match.wanted->nullable) refuse_stored(match, "a NULL, which its declared type does not allow");
}

}  // namespace

std::int64_t unit_ns_of(const arrow::DataType& time_or_timestamp) {
  constexpr std::array<std::int64_t, 4> kUnitsNs{1'000'000'000, 1'000'000, 1'000, 1};  // in the order of arrow::TimeUnit
  return kUnitsNs.at(time_or_timestamp.id() == arrow::Type::TIMESTAMP ? static_cast<const arrow::TimestampType&>(time_or_timestamp).unit()
                                                                      : static_cast<const arrow::TimeType&>(time_or_timestamp).unit());
}

ParquetColumn to_column(const ColumnMatch& match, const ReadArrays& arrays, std::span<const std::uint8_t> outer_nulls) {
  const arrow::Array& array = *arrays.values;
  ParquetColumn column(*match.wanted);
  column.nulls.assign(outer_nulls.begin(), outer_nulls.end());
  column.nulls.resize(array.length());
  read_nulls(match, array, column.nulls);
  if (!match.converts && std::ranges::count(column.nulls, 0) > 0) refuse_stored_type(match);
  if (!match.converts || array.length() == 0 || array.type_id() == arrow::Type::NA) return null_column(*match.wanted, column.size());
  switch (match.wanted->type) {
    case ParquetType::Float:
    case ParquetType::Double: read_reals(match, array, column); break;
    case ParquetType::Text:
    case ParquetType::Bytes: read_texts(match, array, column); break;
    case ParquetType::Struct: read_fields(match, arrays, column); break;
    case ParquetType::List:
    case ParquetType::Map: read_lists(match, arrays, column); break;
    default: read_integers(match, arrays, column);
  }
  return column;
}

}  // namespace weir
