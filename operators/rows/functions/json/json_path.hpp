// A path picks values out of a JSON document. Flink's paths are those of the Jayway library after an optional mode:
//
//   path    := ['lax ' | 'strict '] ['$'] step* ['.length()']
//   step    := ('.' | '..') (name | '*') | ['..'] '[' (text,* | integer,* | [integer] ':' [integer] | '*' | '?(' filter ')') ']'
//   filter  := test (('&&' | '||') test)*          test := ['!'] '@' step* [('==' | '!=' | '<' | '<=' | '>' | '>=') scalar]
//
// A path that can pick several values gives an array of them. It keeps its newest result, so it belongs to one thread.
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
  /// Throws ValueError for what the grammar above does not have.
  explicit JsonPath(std::string_view path);
  JsonPath(JsonPath&&) noexcept;
  JsonPath& operator=(JsonPath&&) noexcept;
  ~JsonPath();

  /// To a lax path, what is missing is empty; to a strict one it is an error.
  bool is_lax() const { return is_lax_; }

  /// Null if it is missing. Valid until the next call, as long as the document's values are.
  const JsonDocument::Value* pick(const JsonDocument::Value& root);

 private:
  struct Step;
  struct Test;
  class Parser;
  using Values = std::vector<const JsonDocument::Value*>;

  /// Adds what the step picks of one value; false if that is of another kind than the step is for, or lacks its member.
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
