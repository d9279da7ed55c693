// Some members of JSON have no fixed shape: a payload, or labels whose values are of several kinds. A JsonText holds any one value as
// its JSON text, without blanks between its parts and with numbers as they were written:
//
//   struct Event { std::string kind; weir::JsonText payload; std::map<std::string, weir::JsonText> labels; };
//
// JSON has it in its place. Everywhere else, as in CSV, state and databases, it is a text, and a field may change from one to the other.
#pragma once

#include <string>
#include <utility>

namespace weir {

/// One that is empty is written as null, and one that is no JSON as a string.
struct JsonText : std::string {
  using std::string::string;
  using std::string::operator=;

  JsonText() = default;
  explicit JsonText(std::string text) : std::string(std::move(text)) {}
};

}  // namespace weir
