// A sink that keeps rows by key applies a Change<Row> in two steps: it deletes the key of `before` unless `after` has the same, and writes
// `after`. The sink's key need not be the one that the change was made by, so an update may move a row.
#pragma once

#include <weir/connectors/message_format.hpp>

namespace weir {

template <class T>
struct Change;  // operators/changelog.hpp

/// Finds the rows in changes of which only the ValueType is known. A value.
class ChangeSides {
 public:
  explicit ChangeSides(const ValueType& change)
      : change_(&change), before_(&field_named(change, "before")), after_(&field_named(change, "after")) {}

  const ValueType& change_type() const { return *change_; }
  const ValueType& row_type() const { return *after_->type->element; }
  /// Null when the change has none.
  const void* before(const void* change) const { return present_in(*before_, change); }
  const void* after(const void* change) const { return present_in(*after_, change); }

 private:
  const ValueType* change_;
  const ValuePart* before_;
  const ValuePart* after_;
};

}  // namespace weir
