// Reads parsed JSON as a value of any type; the mapping is stated in json_format.hpp. Depth is that of the type and not that of the
// text, so hostile nesting cannot exhaust the stack. A failure is a false that travels up and gathers the field's path on its way; the
// message is made only at the end.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include <weir/connectors/format.hpp>
#include <weir/connectors/json_document.hpp>
#include <weir/connectors/time_numbers.hpp>
#include <weir/record/value_type.hpp>

namespace weir {

/// Of a variant that holds another alternative than the one with the type `wanted`: that one. Otherwise null.
const ValuePart* other_alternative(const ValueType& variant, const ValueType& wanted, const void* value);

/// One reading of a document, and where it failed.
class JsonReading {
 public:
  JsonReading(const JsonDocument& document, TimeNumbers& times) : document_(document), times_(times) {}

  /// Reads the node at `at` into a value that is as its type makes it.
  bool read(std::uint32_t at, const ValueType& type, void* value);

  /// What was wrong.
  FormatError error(std::string_view file, const Row& row) const;
  /// Whether it was only that a time is in doubt.
  bool doubts() const { return fault_ == Fault::OtherUnit; }
  /// Of optional fields that stay empty beside a member whose name comes near theirs, without a place.
  const std::vector<std::string>& near_misses() const { return near_misses_; }

 private:
  /// What is wrong with a value, or with a member that is not there.
  enum class Fault : std::uint8_t { Kind, OutOfRange, Size, Missing, OtherUnit, Misread };

  const JsonNode& node(std::uint32_t at) const { return document_.node(at); }

  bool read_record(std::uint32_t at, const ValueType& type, void* record);
  bool read_field(std::uint32_t at, const ValueType& type, const ValuePart& field, void* record);
  /// Reads the members that are only spelled like a field without a value, and says what is missing after that.
  bool read_other_members(std::uint32_t at, const ValueType& type, void* record, const std::vector<bool>& seen);
  bool is_absent(std::uint32_t at, const ValueType& wanted) const;
  bool read_text(std::uint32_t at, const ValueType& type, void* text);
  bool read_bool(std::uint32_t at, bool& value);
  bool read_by_text(std::uint32_t at, const ValueType& type, void* value);
  bool read_list(std::uint32_t at, const ValueType& type, void* list);
  bool read_map(std::uint32_t at, const ValueType& type, void* map);
  bool read_tuple(std::uint32_t at, const ValueType& type, void* tuple);
  bool read_time(std::uint32_t at, EventTime& time);
  bool read_duration(std::uint32_t at, Duration& duration);
  bool read_real(std::uint32_t at, Kind kind, double most, double& number);
  template <class Number>
  bool read_integer(std::uint32_t at, Kind kind, Number& number);

  /// Notes what is wrong with the value at a node; returns false. `expected` is the kind that was wanted.
  bool refuse(std::uint32_t at, Fault fault, Kind expected);
  /// While returning from a failure: what the value is in. Both return false.
  bool within(std::string_view member);
  bool within(std::size_t index);

  std::string found(std::string_view source) const;
  std::string complaint(std::string_view source) const;

  const JsonDocument& document_;
  TimeNumbers& times_;
  std::uint32_t at_ = 0;
  Fault fault_ = Fault::Kind;
  Kind expected_ = Kind::Record;
  std::string path_;
  std::string complaint_;  // of a value that was misread
  std::string advice_;
  std::string outer_;  // the path of the record that is being read, with a dot
  std::vector<std::string> near_misses_;
};

}  // namespace weir
