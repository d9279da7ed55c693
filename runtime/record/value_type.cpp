#include <weir/record/value_type.hpp>

namespace weir::detail {

void add_part(ValueType& type, const ValuePart& part) { type.parts.push_back(part); }

}  // namespace weir::detail
