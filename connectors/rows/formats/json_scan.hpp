// The words of a JSON row, as Flink's parser takes them: beyond JsonValues, control characters may stand in a text, half a surrogate pair
// is a question mark, and a number may have any size. Each function goes on where the one before it stopped, and returns false for what
// is no JSON. One thread.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include <weir/connectors/json_values.hpp>

namespace weir::rows {

class JsonScan : public JsonValues {
 public:
  /// Of arrays and objects within each other, as in Flink.
  static constexpr int kMostDepth = 1000;

  /// How Flink's trees hold numbers with a fraction: as decimals where the table has a DECIMAL.
  enum class Fractions : std::uint8_t { Doubles, Decimals };

  using JsonValues::blanks;
  using JsonValues::elements;
  using JsonValues::JsonValues;
  using JsonValues::peek;
  using JsonValues::take;

  const char* at() const { return at_; }
  const char* end() const { return end_; }
  void go_to(const char* at) { at_ = at; }

  /// A text with its quotes. What is found is valid until the next one is.
  bool quoted(std::string_view& found);
  /// A text, its colon, and the blanks behind that.
  bool member_name(std::string_view& name);
  /// A text without its quotes; a number, true or false as it is written.
  bool plain_value(std::string_view& found);
  bool skip_value(int depth = kMostDepth);
  /// Any value as Flink writes it after it was a tree: without blanks, and with numbers and escapes in one form.
  bool copy_value(std::string& out, Fractions fractions, int depth = kMostDepth);

 private:
  bool unusual_text(std::string_view& found);
  bool digits();
  bool copy_object(std::string& out, Fractions fractions, int depth);
};

/// Whether a number of JSON has a fraction or an exponent.
inline bool is_json_fraction(std::string_view number) {
  return std::ranges::any_of(number, [](char c) { return c == '.' || c == 'e' || c == 'E'; });
}

/// A number of JSON as Flink writes it after it was in a tree.
void append_tree_number(std::string& out, std::string_view number, JsonScan::Fractions fractions);

}  // namespace weir::rows
