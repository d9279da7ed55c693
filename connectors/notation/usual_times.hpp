// The former names of common_times.hpp, for programs that use them.
#pragma once

#include <weir/connectors/common_times.hpp>

namespace weir {
inline std::optional<TimeScan> scan_usual_time(std::string_view text) { return scan_common_time(text); }
}  // namespace weir
