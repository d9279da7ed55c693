// The rows of a file differ in their values, and mostly in nothing else: the brackets, names and nulls between two values are, byte for
// byte, those of some row before. JsonShapes remembers them, so that a row is read by comparing stretches of bytes, without looking at its
// members one by one.
//
//   shape := (stretch value)* stretch
//
// Shapes are a tree: those that begin alike share their first steps. It learns only shapes of whole rows that were read with care, so
// whoever follows a path to its end has read such a row again. Where few rows are like others, it finds out and is no longer used.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include <weir/encoding/text_scan.hpp>
#include <weir/record/value_type.hpp>

namespace weir {

/// What comes next in a row: bytes, and what they announce.
struct JsonStep {
  enum class What : std::uint8_t {
    Simple,   // a value of `type` that holds no others
    Value,    // another, of `place`
    Object,   // of an optional record, which must be made; its members follow
    Skipped,  // a value that no field asks for
    More,     // bytes
    End       // nothing
  };

  ShortText before{};
  What what = What::More;
  std::uint8_t usual = 0;    // how the reader takes the value in its usual form; 0: not at all
  std::uint32_t offset = 0;  // bytes from the beginning of the record to the value
  std::uint32_t next = 0;    // the first of the steps that may follow
  std::uint32_t other = 0;   // the step that other rows have instead of this one, or 0
  const ValueType* type = nullptr;
  void* place = nullptr;  // the reader's

  bool same(const JsonStep& step) const {
    return before == step.before && what == step.what && offset == step.offset && place == step.place;
  }
};

class JsonShapes {
 public:
  /// A value of a row, as a step without what is before it, and where it stands there.
  struct Found {
    const char* begin;
    const char* end;
    JsonStep::What what;
    std::uint32_t offset;
    const ValueType* type;
    void* place;
    std::uint8_t usual = 0;
  };

  /// Whether following steps is worth trying.
  bool useful() const { return strange_ < kTrial + familiar_; }
  /// A row has been tried, and was of a shape seen before, or not.
  void familiar(std::size_t rows = 1) { familiar_ += rows; }
  void strange() { ++strange_; }

  /// A row that no shape fits, with its values in order.
  void learn(std::string_view row, const std::vector<Found>& values);

  /// Of steps.
  std::size_t size() const { return steps_.size(); }
  /// Whether a shape has a line feed or a CR, so that it may match beyond the end of a line.
  bool spans_lines() const { return spans_lines_; }
  /// The steps; a row begins with the `next` of the first.
  const JsonStep* steps() const { return steps_.data(); }

 private:
  static constexpr std::size_t kMostSteps = 4096;  // 320 KiB
  static constexpr std::uint64_t kTrial = 100;     // rows

  std::uint32_t add(std::uint32_t at, std::string_view before, JsonStep step);
  std::uint32_t add(std::uint32_t at, const JsonStep& step);

  std::vector<JsonStep> steps_{JsonStep{.what = JsonStep::What::End}};
  std::uint64_t familiar_ = 0;  // rows that a shape fitted
  std::uint64_t strange_ = 0;   // others
  bool spans_lines_ = false;
};

}  // namespace weir
