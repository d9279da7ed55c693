// The former names of fast_lines.hpp, for programs that use them.
#pragma once

#include <weir/connectors/fast_lines.hpp>

namespace weir {
ParsedRows for_usual_lines(auto... arguments) { return for_fast_lines(arguments...); }
}  // namespace weir
