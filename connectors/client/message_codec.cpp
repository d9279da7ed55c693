#include <weir/connectors/message_codec.hpp>

namespace weir {

std::shared_ptr<const ValueType> notated_for_codec(const ValueType& type, const Notation& notation) {
  if (!notation.time_format.empty() || !notation.time_zone.empty() || !notation.formats.empty())
    throw PermanentFailure("with a .codec the schema says how times are written; leave formats and zones out of .notation");
  return notated(type, notation);
}

}  // namespace weir
