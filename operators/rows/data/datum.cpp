#include <weir/rows/datum.hpp>

#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <cmath>

#include <weir/base/hex.hpp>
#include <weir/record/calendar.hpp>

namespace weir::rows {
namespace {

template <class T, class Content>
const T& content_as(const Content& content) {
  const T* const value = std::get_if<T>(&content);
  WEIR_CHECK(value != nullptr, "a datum is accessed as the wrong kind:", content.index());
  return *value;
}

template <class Real>
std::string shortest_digits(Real number) {
  std::array<char, 32> digits{};
  return {digits.data(), std::to_chars(digits.data(), digits.data() + digits.size(), number).ptr};
}

std::string text_of_timestamp(Int128 value, const DataType& type) {
  std::string text = to_text(Timestamp::from_nanos(type.storage() == Storage::Int64 ? value * 1'000'000 : value));
  std::ranges::replace(text, 'T', ' ');
  if (type.id == TypeId::Timestamp) text.pop_back();  // removes the Z
  return text;
}

std::string text_of_parts(const Datum& value, const DataType& type) {
  const bool is_row = type.id == TypeId::Row;
  std::string text = is_row ? "(" : "[";
  for (std::size_t i = 0; i < value.parts().size(); ++i) {
    text += (i == 0 ? "" : ", ") + to_text(value.parts()[i], type.fields[is_row ? i : 0].type);
  }
  return text + (is_row ? ")" : "]");
}

}  // namespace

Datum Datum::at(const Vector& vector, std::size_t row) {
  if (vector.is_null(row)) return {};
  std::vector<Datum> parts;
  switch (vector.storage()) {
    case Storage::Float: return of_real(vector.values<float>()[row]);
    case Storage::Double: return of_real(vector.values<double>()[row]);
    case Storage::Text: return of_text(vector.values<Text>()[row]);
    case Storage::Row:
      for (const VectorPtr& field : vector.children()) parts.push_back(at(*field, row));
      return of_parts(std::move(parts));
    case Storage::List:
      for (std::uint32_t i = vector.begin_of(row); i < vector.end_of(row); ++i) parts.push_back(at(vector.child(), i));
      return of_parts(std::move(parts));
    default: return of_integer(vector.integer(row));
  }
}

Int128 Datum::integer() const { return content_as<Int128>(content_); }
double Datum::real() const { return content_as<double>(content_); }
const Text& Datum::text() const { return content_as<Text>(content_); }
const std::vector<Datum>& Datum::parts() const { return content_as<std::vector<Datum>>(content_); }

void Datum::append_to(Vector& vector) const {
  if (is_null()) return vector.push_null();
  switch (vector.storage()) {
    case Storage::Float: return vector.push(static_cast<float>(real()));
    case Storage::Double: return vector.push(real());
    case Storage::Text: return vector.push(text());
    case Storage::Row:
      for (std::size_t i = 0; i < vector.children().size(); ++i) parts().at(i).append_to(vector.edit_child(i));
      return vector.push_nested();
    case Storage::List:
      for (const Datum& element : parts()) element.append_to(vector.edit_child());
      return vector.push_nested();
    default: return vector.push_integer(integer());
  }
}

Vector Datum::repeated(const DataType& type, std::size_t size) const {
  Vector one(type);
  append_to(one);
  Vector all(type);
  all.append(one, RowNumbers(size, 0));
  return all;
}

bool operator==(const Datum& a, const Datum& b) {
  if (std::holds_alternative<double>(a.content_) && std::holds_alternative<double>(b.content_)) {
    return std::bit_cast<std::uint64_t>(a.real()) == std::bit_cast<std::uint64_t>(b.real());
  }
  return a.content_ == b.content_;
}

int compare(const Datum& a, const Datum& b) {
  const auto sign_of = [](auto order) { return int{order > 0} - int{order < 0}; };
  if (a.is_null() || b.is_null()) return int{b.is_null()} - int{a.is_null()};
  if (std::holds_alternative<Int128>(a.content_)) return sign_of(a.integer() <=> b.integer());
  if (std::holds_alternative<Text>(a.content_)) return sign_of(a.text() <=> b.text());
  if (std::holds_alternative<double>(a.content_)) {
    if (std::isnan(a.real()) || std::isnan(b.real())) return int{std::isnan(a.real())} - int{std::isnan(b.real())};
    return sign_of(a.real() <=> b.real());
  }
  for (std::size_t i = 0; i < std::min(a.parts().size(), b.parts().size()); ++i) {
    if (const int order = compare(a.parts()[i], b.parts()[i]); order != 0) return order;
  }
  return sign_of(a.parts().size() <=> b.parts().size());
}

std::string text_literal(std::string_view text) {
  std::string out = "'";
  for (const char c : text) out.append(c == '\'' ? 2 : 1, c);
  return out + "'";
}

std::string to_text(const Datum& value, const DataType& type) {
  if (value.is_null()) return "NULL";
  if (type.is_nested()) return text_of_parts(value, type);
  if (type.is_text()) return text_literal(value.text());
  if (type.is_timestamp()) return text_of_timestamp(value.integer(), type);
  switch (type.id) {
    case TypeId::Boolean: return value.integer() != 0 ? "TRUE" : "FALSE";
    case TypeId::Float: return shortest_digits(static_cast<float>(value.real()));
    case TypeId::Double: return shortest_digits(value.real());
    case TypeId::Bytes: return "x'" + hex_text(value.text()) + "'";
    case TypeId::Date: return to_text(Date{static_cast<std::int32_t>(value.integer())});
    case TypeId::Time: return to_text(TimeOfDay{static_cast<std::int64_t>(value.integer()) * 1'000'000});
    default: break;
  }
  std::string text;
  append_decimal(text, {value.integer(), type.scale});
  return text + (type.id == TypeId::IntervalMonths ? " months" : type.id == TypeId::IntervalMillis ? " ms" : "");
}

}  // namespace weir::rows
