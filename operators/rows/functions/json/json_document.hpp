// The JSON functions look into a text for each row. A JsonDocument checks such a text in one pass and notes its values in one array,
// which it keeps from row to row, so that reading allocates nothing. It takes what Flink's Jackson takes: RFC 8259, and anything after the
// first value. One thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <weir/encoding/json_tokens.hpp>

namespace weir::rows {

class JsonDocument {
 public:
  using Kind = JsonTokenKind;

  /// Values lie in the order of the text, so those inside an array or an object come right after it.
  struct Value {
    Kind kind = Kind::Null;
    std::uint32_t extent = 1;    ///< itself and all values inside it
    std::string_view name = {};  ///< of a member
    std::string_view text = {};  ///< a string's characters; other scalars as they are written

    bool is_scalar() const { return kind < Kind::Array; }
    const Value* first_inside() const { return this + 1; }
    const Value* after() const { return this + extent; }
    /// Of an object. Of several with one name the last counts.
    const Value* member(std::string_view wanted) const;
  };

  /// Null for a text that is no JSON. The values are valid until the next call, as long as the text is.
  const Value* parse(std::string_view text);
  /// What followed the value.
  std::string_view rest() const { return rest_; }

 private:
  std::string_view rest_;
  std::vector<Value> values_;
  std::vector<std::size_t> open_;  // indexes of the arrays and objects that are being parsed
  std::string unescaped_;          // has room for the whole text, so that views of it stay valid
};

/// Without blanks, and with members sorted by name.
void append_json(std::string& out, const JsonDocument::Value& value);

/// A scalar as Java prints what Jackson has read: a string's characters, true, 1.50, 1E+3.
void append_scalar(std::string& out, const JsonDocument::Value& value);

}  // namespace weir::rows
