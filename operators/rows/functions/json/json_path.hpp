// A path picks values out of a JSON document. Flink's paths are those of the Jayway library after an optional mode:
//
//   path    := ['lax ' | 'strict '] ['$'] step* ['.length()']
//   step    := ('.' | '..') (name | '*') | ['..'] '[' (text,* | integer,* | [integer] ':' [integer] | '*' | '?(' filter ')') ']'
//   filter  := test (('&&' | '||') test)*          test := ['!'] '@' step* [('==' | '!=' | '<' | '<=' | '>' | '>=') scalar]
//
// A path that can select several values returns them as an array. It stores its latest result, so it is not thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <weir/rows/json_document.hpp>

namespace weir::rows {

class JsonPath {
 public:
  /// Throws ValueError if the path does not match the grammar above.
  explicit JsonPath(std::string_view path);
  JsonPath(JsonPath&&) noexcept;
  JsonPath& operator=(JsonPath&&) noexcept;
  ~JsonPath();

  /// A missing value is an empty result for a lax path, and an error for a strict one.
  bool is_lax() const { return is_lax_; }

  /// Null if it is missing. Valid until the next call, as long as the document's values are.
  const JsonDocument::Value* pick(const JsonDocument::Value& root);

 private:
  struct Step;
  struct Test;
  class Parser;
  using Values = std::vector<const JsonDocument::Value*>;

  /// Adds the values that a step selects from one value. Returns false if the value has the wrong kind or lacks the member.
  static bool apply(const Step& step, const JsonDocument::Value& value, Values& picked);
  static void apply_deeply(const Step& step, const JsonDocument::Value& value, Values& picked);
  static bool holds(const Test& test, const JsonDocument::Value& value);
  const JsonDocument::Value* gathered(JsonDocument::Kind kind);

  bool is_lax_ = false;
  bool counts_ = false;  // .length()
  std::vector<Step> steps_;
  Values picked_;
  Values before_;
  std::vector<JsonDocument::Value> made_;
  std::string count_;
};

}  // namespace weir::rows
