#include <weir/record/value_type.hpp>

namespace weir::detail {

void add_part(ValueType& type, const ValuePart& part) { type.parts.push_back(part); }

void refuse_absent_value(const ValueType& type, void* /*value*/) {
  throw PermanentFailure("a value is NULL, but its field is not a std::optional; the field is encoded as " +
                         std::string(name_of(type.element->kind)));
}

}  // namespace weir::detail
