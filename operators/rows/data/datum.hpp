// A single value of any type. It is used for constants in plans, and on paths that are too rare to be specialized per storage type. Like a
// Vector, it does not know its SQL type. A value type.
#pragma once

#include <string>
#include <variant>
#include <vector>

#include <weir/rows/vector.hpp>

namespace weir::rows {

class Datum {
 public:
  /// NULL.
  Datum() = default;
  static Datum of_integer(Int128 value) { return Datum(value); }  // also for booleans, unscaled decimals and times
  static Datum of_real(double value) { return Datum(value); }
  static Datum of_text(Text value) { return Datum(std::move(value)); }
  /// The fields of a row, or the elements of a list.
  static Datum of_parts(std::vector<Datum> parts) { return Datum(std::move(parts)); }
  static Datum at(const Vector& vector, std::size_t row);

  bool is_null() const { return content_.index() == 0; }
  /// Accessing a datum as the wrong kind is a Bug.
  Int128 integer() const;
  double real() const;
  const Text& text() const;
  const std::vector<Datum>& parts() const;

  void append_to(Vector& vector) const;
  Vector repeated(const DataType& type, std::size_t size) const;

  /// NULL equals NULL, and doubles are compared by their bits.
  friend bool operator==(const Datum& a, const Datum& b);
  /// Uses the order of compare() in vector.hpp.
  friend int compare(const Datum& a, const Datum& b);

 private:
  using Content = std::variant<std::monostate, Int128, double, Text, std::vector<Datum>>;
  explicit Datum(Content content) : content_(std::move(content)) {}

  Content content_;
};

/// Encloses a text in single quotes, and doubles those within it.
std::string text_literal(std::string_view text);
/// Formats a value for messages and plans, much like a SQL literal: 17, 4.90, 'Oslo', NULL, 2025-05-06 08:00:26.500, [1, 2].
std::string to_text(const Datum& value, const DataType& type);

}  // namespace weir::rows
