// Some JSON members have no fixed shape, such as a payload, or labels with values of several types. A JsonText holds any one value as its
// JSON text, without whitespace between tokens and with numbers as they were written:
//
//   struct Event { std::string kind; weir::JsonText payload; std::map<std::string, weir::JsonText> labels; };
//
// JSON formats embed the value. CSV, state and databases treat it as a string, so a field can change between JsonText and std::string.
#pragma once

#include <string>
#include <utility>

namespace weir {

/// An empty JsonText is written as null, and one that is not valid JSON is written as a string.
struct JsonText : std::string {
  using std::string::string;
  using std::string::operator=;

  JsonText() = default;
  explicit JsonText(std::string text) : std::string(std::move(text)) {}
};

}  // namespace weir
