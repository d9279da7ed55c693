// Fills C++ values from a column of rows. The types are checked once, and a mismatch names the field. Named fields are matched by name, and
// the elements of tuples by position. A value may be widened, but never rounded, except from an exact number to a floating-point one.
// Immutable. It borrows the ValueType.
#pragma once

#include <weir/rows/record_types.hpp>
#include <weir/rows/vector.hpp>

namespace weir::rows {

class ValueFiller {
 public:
  /// `subject` begins messages, as in "query 'q': field ", and `path` follows it in quotes. Throws PermanentFailure.
  ValueFiller(const ValueType& type, DataType from, std::string subject, std::string path);

  /// Throws PermanentFailure for a NULL, a number or a name that the value cannot hold.
  void fill(const Vector& column, std::size_t row, void* value) const;
  /// The same for all rows. The values are `stride` bytes apart.
  void fill_all(const Vector& column, std::byte* first, std::size_t stride) const;

 private:
  struct Part;

  void match_parts();
  bool holds_scalar() const;
  void fill_scalar(const Vector& column, std::size_t row, void* value) const;
  void fill_container(const Vector& column, std::size_t row, void* container) const;
  [[noreturn]] void refuse(const std::string& reason) const;

  const ValueType* type_;
  DataType from_;
  std::string subject_;
  std::string path_;
  std::vector<Part> parts_;  // the fields of a record, or the element of an optional or a container
};

struct ValueFiller::Part {
  ValueFiller filler;
  std::size_t column = 0;
  std::size_t offset = 0;
};

}  // namespace weir::rows
