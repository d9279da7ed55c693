// Finds the type of a column from the text of its values. A type remains a candidate while the source's FieldReader accepts every value,
// and every value has the type's ordinary notation. The reader alone is too tolerant: it would turn the postal code 007 into 7.
// A resource; one thread.
#pragma once

#include <bitset>
#include <deque>
#include <optional>
#include <string_view>

#include <weir/rows/regex.hpp>
#include <weir/tables/field_reader.hpp>

namespace weir::rows {

class TypeCandidates {
 public:
  /// The candidates that remain for one column. It has no value until the column has one.
  using Remaining = std::optional<std::bitset<8>>;

  /// A string in JSON is never inferred as a number or a boolean.
  TypeCandidates(FieldReader::Dialect dialect, TimeStandard times, FieldValues values);

  Remaining narrowed(Remaining remaining, std::string_view value);
  /// The first remaining candidate, or STRING.
  DataType type_of(Remaining remaining) const;

 private:
  struct Candidate {
    Candidate(TypeId id, const std::string& pattern);

    DataType type;
    Regex notation;
    ReadColumns scratch;  // receives the values that `reader` parses
    std::optional<FieldReader> reader;
  };

  std::deque<Candidate> candidates_;
};

}  // namespace weir::rows
