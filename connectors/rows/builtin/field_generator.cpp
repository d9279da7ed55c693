#include <weir/tables/field_generator.hpp>

#include <algorithm>
#include <cmath>
#include <cstring>
#include <limits>
#include <utility>

#include <weir/rows/calendar.hpp>
#include <weir/rows/column_loops.hpp>

namespace weir::rows {
namespace {

constexpr std::int64_t kLeastInteger = std::numeric_limits<std::int64_t>::min();
constexpr std::int64_t kMostInteger = std::numeric_limits<std::int64_t>::max();

/// What the options of a type's parts are called, and their types. The counts of a MULTISET have none.
Fields generated_parts(const DataType& type) {
  if (type.id == TypeId::Map) return {{"key", type.key()}, {"value", type.value()}};
  if (type.id == TypeId::Multiset) return {{"element", type.key()}};
  return type.id == TypeId::Array ? Fields{{"element", type.element()}} : type.fields;
}

/// The least and the greatest value of an integer or an interval.
std::pair<std::int64_t, std::int64_t> integer_range(const DataType& type) {
  constexpr std::int64_t kMostMonths = 120'000;
  if (type.id == TypeId::IntervalMonths) return {0, kMostMonths};
  const int unused = type.id == TypeId::TinyInt ? 56 : type.id == TypeId::SmallInt ? 48 : type.id == TypeId::Int ? 32 : 0;
  return {kLeastInteger >> unused, kMostInteger >> unused};
}

/// How many milliseconds the last digit of a time counts.
std::int64_t millis_of_digit(const DataType& type) {
  return static_cast<std::int64_t>(units_of_one(std::max(kMillisPrecision - type.precision, 0)));
}

}  // namespace

void FieldGenerator::add_rules(OptionRules& rules, const std::string& prefix, const DataType& type, Level level) {
  const OptionRules all = option_group("datagen-field", prefix);
  const auto add = [&](std::initializer_list<const char*> keys) {
    for (const char* key : keys) rules.push_back(*std::ranges::find(all, prefix + key, &OptionRule::key));
  };
  if (level == Level::Column) add({"kind", "start", "end"});
  add({"null-rate"});
  if (type.is_number() || type.is_interval()) add({"min", "max"});
  if (type.is_timestamp()) add({"max-past"});
  if (type.storage() == Storage::Text) add({"length", "var-len"});
  if (type.storage() == Storage::List) add({"length"});
  for (const Field& part : generated_parts(type)) add_rules(rules, prefix + part.name + ".", part.type, Level::Nested);
}

FieldGenerator::FieldGenerator(const TableOptions& all, const std::string& prefix, DataType type) : type_(std::move(type)) {
  const TableOptions options = all.under(prefix);
  is_sequence_ = options.has("kind") && options.is("kind", "sequence");
  for (const char* key : {"start", "end", "min", "max", "length", "var-len", "null-rate"}) {
    const bool is_of_sequences = key == std::string_view("start") || key == std::string_view("end");
    if (options.has(key) && is_of_sequences != is_sequence_)
      options.refuse(key, is_sequence_ ? "is not for a sequence" : "is only for a sequence");
  }
  if (is_sequence_) {
    read_sequence(options);
    return;
  }
  read_range(options);
  read_length(options);
  null_rate_ = *options.real("null-rate");
  if (null_rate_ < 0 || null_rate_ > 1) options.refuse("null-rate", "must be from 0 to 1");
  if (null_rate_ > 0 && !type_.nullable) options.refuse("null-rate", "is for a field that may be NULL");
  for (const Field& part : generated_parts(type_)) parts_.emplace_back(all, prefix + part.name + ".", part.type);
}

void FieldGenerator::read_sequence(const TableOptions& options) {
  if (!type_.is_number() && type_.storage() != Storage::Text)
    options.refuse("kind", "cannot be 'sequence' for a " + to_text(type_.or_null()));
  auto [least, most] = integer_range(type_);
  if (const int digits = type_.precision - type_.scale; type_.id == TypeId::Decimal && digits <= kMaxShortPrecision) {
    most = static_cast<std::int64_t>(units_of_one(digits)) - 1;
    least = -most;
  }
  options.required("start");
  options.required("end");
  least_ = options.integer("start", least, most).value_or(0);
  most_ = options.integer("end", least_, most).value_or(0);
}

void FieldGenerator::read_range(const TableOptions& options) {
  if (type_.is_timestamp()) {
    most_ = options.duration("max-past")->count();
  } else if (type_.is_integer() || type_.is_interval()) {
    const auto [least, most] = integer_range(type_);
    least_ = options.integer("min", least, most).value_or(least);
    most_ = options.integer("max", least_, most).value_or(most);
  } else if (type_.is_number()) {
    double limit = type_.id == TypeId::Float ? std::numeric_limits<float>::max() : std::numeric_limits<double>::max();
    if (type_.id == TypeId::Decimal) limit = decimal_to_double({units_of_one(type_.precision) - 1, type_.scale});
    least_real_ = std::clamp(options.real("min").value_or(0), -limit, limit);
    most_real_ = std::clamp(options.real("max").value_or(limit), -limit, limit);
    if (most_real_ < least_real_) options.refuse("max", "must not be less than the minimum, which is 0 unless it is given");
  }
}

void FieldGenerator::read_length(const TableOptions& options) {
  constexpr std::int64_t kMostLength = 16 << 20;  // as a row of a file
  const bool is_list = type_.storage() == Storage::List;
  if (!is_list && type_.storage() != Storage::Text) return;
  const bool is_limited = !is_list && type_.precision != kAnyLength;
  const std::int64_t most = is_limited ? std::min<std::int64_t>(type_.precision, kMostLength) : kMostLength;
  length_ = static_cast<std::size_t>(options.integer("length", 0, most).value_or(is_list ? 3 : is_limited ? most : 100));
  length_varies_ = options.enabled("var-len") && length_ > 0;
  if (type_.id == TypeId::Char && (length_varies_ || length_ != static_cast<std::size_t>(most)))
    options.refuse(length_varies_ ? "var-len" : "length", "is not for a CHAR, whose length is fixed");
}

std::optional<std::int64_t> FieldGenerator::size() const {
  if (!is_sequence_) return std::nullopt;
  return static_cast<std::int64_t>(std::min<Int128>(Int128{most_} - least_ + 1, kMostInteger));
}

ColumnStatistics FieldGenerator::statistics(std::int64_t rows) const {
  ColumnStatistics known{.null_share = null_rate_};
  if (is_sequence_) known.distinct = static_cast<double>(rows);
  if (!type_.is_integer()) return known;
  known.min = static_cast<double>(least_);
  known.max = is_sequence_ ? *known.min + static_cast<double>(rows) - 1 : static_cast<double>(most_);
  known.distinct = std::min(static_cast<double>(rows), *known.max - *known.min + 1);
  return known;
}

Vector FieldGenerator::make(const Rows& rows, RandomBits& random) const {
  if (is_sequence_) return sequence(rows);
  Vector values = random_values(rows, random);
  if (null_rate_ == 0) return values;
  RowNumbers kept(rows.count);
  for (std::uint32_t row = 0; row < kept.size(); ++row) kept[row] = random.fraction() < null_rate_ ? kNoRow : row;
  Vector some = values.empty_copy();
  some.append(values, kept);
  return some;
}

Vector FieldGenerator::sequence(const Rows& rows) const {
  Vector values(type_);
  values.reserve(rows.count);
  const Int128 unit = units_of_one(type_.scale);
  for (std::size_t row = 0; row < rows.count; ++row) {
    const std::int64_t number = least_ + rows.first + static_cast<std::int64_t>(row) * rows.stride;
    if (type_.is_text()) {
      values.push(Text(std::to_string(number)));
    } else if (type_.id == TypeId::Bytes) {
      std::string bytes;
      for (int shift = 56; shift >= 0; shift -= 8) bytes += static_cast<char>(number >> shift);
      values.push(Text(bytes));
    } else if (type_.id == TypeId::Float) {
      values.push(static_cast<float>(number));
    } else if (type_.id == TypeId::Double) {
      values.push(static_cast<double>(number));
    } else {
      values.push_integer(number * unit);
    }
  }
  return values;
}

Vector FieldGenerator::random_values(const Rows& rows, RandomBits& random) const {
  if (type_.id == TypeId::Null) return Vector::nulls_of(type_, rows.count);
  if (type_.storage() == Storage::Text) return random_texts(rows.count, random);
  if (type_.storage() == Storage::List) return random_lists(rows, random);
  if (type_.id == TypeId::Row) {
    Vectors fields;
    for (const FieldGenerator& part : parts_) fields.push_back(share(part.make(rows, random)));
    return Vector::rows_of(std::move(fields), rows.count);
  }
  Vector values(type_, rows.count);
  with_entries(type_.storage(), [&]<class T>(std::type_identity<T>) {
    if constexpr (std::is_floating_point_v<T>) {
      for (T& value : values.edit<T>()) value = static_cast<T>(std::lerp(least_real_, most_real_, random.fraction()));
    } else if constexpr (!std::is_same_v<T, Text>) {
      for (T& value : values.edit<T>()) value = static_cast<T>(random_integer(rows, random));
    }
  });
  return values;
}

Int128 FieldGenerator::random_integer(const Rows& rows, RandomBits& random) const {
  switch (type_.id) {
    case TypeId::Boolean: return random.up_to(1);
    case TypeId::Date: return floor_div(rows.local_ms, kMsPerDay);
    case TypeId::Time: return floor_mod(rows.local_ms, kMsPerDay) / millis_of_digit(type_) * millis_of_digit(type_);
    case TypeId::Timestamp:
    case TypeId::TimestampLtz: {
      const std::int64_t ms = rows.now_ms - static_cast<std::int64_t>(random.up_to(static_cast<std::uint64_t>(most_)));
      return type_.precision <= kMillisPrecision ? Int128{ms - floor_mod(ms, millis_of_digit(type_))} : Int128{ms} * 1'000'000;
    }
    case TypeId::Decimal: {
      const double units = std::lerp(least_real_, most_real_, random.fraction()) * static_cast<double>(units_of_one(type_.scale));
      const Int128 limit = units_of_one(type_.precision) - 1;
      return std::clamp(static_cast<Int128>(std::round(units)), -limit, limit);
    }
    default: return Int128{least_} + random.up_to(static_cast<std::uint64_t>(most_) - static_cast<std::uint64_t>(least_));
  }
}

/// Hexadecimal digits, or any bytes.
Vector FieldGenerator::random_texts(std::size_t count, RandomBits& random) const {
  Vector values(type_);
  values.reserve(count);
  std::string characters(length_ + sizeof(std::uint64_t), '\0');
  for (std::size_t row = 0; row < count; ++row) {
    const std::size_t length = length_varies_ ? 1 + random.up_to(length_ - 1) : length_;
    for (std::size_t at = 0; at < length; at += sizeof(std::uint64_t)) {
      constexpr std::uint64_t kEachByte = 0x0101010101010101;
      std::uint64_t word = random.next();
      if (type_.is_text()) {
        word &= 15 * kEachByte;
        word += '0' * kEachByte + ((word + 6 * kEachByte) >> 4 & kEachByte) * ('a' - '9' - 1);
      }
      std::memcpy(&characters[at], &word, sizeof word);
    }
    values.push(Text(std::string_view(characters.data(), length)));
  }
  return values;
}

/// A key that is drawn twice is there once.
Vector FieldGenerator::random_lists(const Rows& rows, RandomBits& random) const {
  Rows elements = rows;
  elements.count *= length_;
  VectorPtr drawn = share(parts_[0].make(elements, random));
  const Vector& keys = *drawn;
  std::vector<std::uint32_t> ends;
  RowNumbers kept;
  for (std::uint32_t element = 0; ends.size() < rows.count; ends.push_back(static_cast<std::uint32_t>(kept.size()))) {
    const auto first = static_cast<std::ptrdiff_t>(kept.size());
    for (std::size_t i = 0; i < length_; ++i) kept.push_back(element++);
    if (type_.id == TypeId::Array) continue;
    std::sort(kept.begin() + first, kept.end(), [&](std::uint32_t a, std::uint32_t b) { return compare(keys, a, keys, b) < 0; });
    const auto is_same = [&](std::uint32_t a, std::uint32_t b) { return compare(keys, a, keys, b) == 0; };
    kept.erase(std::unique(kept.begin() + first, kept.end(), is_same), kept.end());
  }
  if (type_.id == TypeId::Array) return Vector::lists_of(drawn, ends);
  constexpr std::uint64_t kMostCount = 10;  // of a MULTISET's element
  Vector values = type_.id == TypeId::Map ? parts_[1].make(elements, random) : Vector(Storage::Int32);
  while (values.size() < elements.count) values.push(static_cast<std::int32_t>(1 + random.up_to(kMostCount - 1)));
  return Vector::lists_of(gather(Vector::rows_of({drawn, share(std::move(values))}, elements.count), kept), ends);
}

}  // namespace weir::rows
