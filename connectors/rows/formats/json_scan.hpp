// The tokens of a JSON row in the dialect of Flink's table formats, with the conversion of any value to a STRING. One thread.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include <weir/connectors/json_usual.hpp>

namespace weir::rows {

class JsonScan : public JsonTokens {
 public:
  /// How Flink's trees hold numbers with a fraction: as decimals where the table has a DECIMAL.
  enum class Fractions : std::uint8_t { Doubles, Decimals };

  /// usual_json::kPadding bytes after the row must be readable.
  JsonScan(std::string_view row, char* room) : JsonTokens(row, room, kFlinkFormatJson) {}

  bool skip_value() { return usual_json::skip_value(*this, kFlinkJsonDepth); }
  /// Appends any value as Flink prints its parsed tree: without whitespace, and with normalized numbers and escapes.
  bool copy_value(std::string& out, Fractions fractions, int depth = kFlinkJsonDepth);

 private:
  bool copy_object(std::string& out, Fractions fractions, int depth);
};

/// Whether a number of JSON has a fraction or an exponent.
inline bool is_json_fraction(std::string_view number) {
  return std::ranges::any_of(number, [](char c) { return c == '.' || c == 'e' || c == 'E'; });
}

/// A number of JSON as Flink writes it after it was in a tree.
void append_tree_number(std::string& out, std::string_view number, JsonScan::Fractions fractions);

}  // namespace weir::rows
