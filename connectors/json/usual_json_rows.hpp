// The former names of fast_json_rows.hpp, for programs that use them.
#pragma once

#include <weir/connectors/fast_json_rows.hpp>

namespace weir {
using UsualJsonRows = FastJsonRows;
}  // namespace weir
