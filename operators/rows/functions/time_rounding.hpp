// FLOOR(time TO unit) and CEIL(time TO unit), which share their names with functions of numbers.
#pragma once

#include <cstdint>

#include <weir/rows/function.hpp>

namespace weir::rows {

enum class Toward : std::uint8_t { Past, Future };

Expression bind_time_rounding(Call& call);
KernelPtr time_rounding_kernel(const Expression& call, Toward toward);

}  // namespace weir::rows
