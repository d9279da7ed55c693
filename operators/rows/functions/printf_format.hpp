// PRINTF(format, values...), by the rules of java.util.Formatter. A format that Java refuses, or that does not fit the values, gives NULL.
//
//   conversion := '%' [index '$'] ('-' | '+' | ' ' | '0' | ',' | '(')* [width] ['.' precision] (s S b B d x X o f e E '%' n)
#pragma once

#include <weir/rows/function.hpp>

namespace weir::rows {

Expression bind_printf(Call& call);
KernelPtr printf_kernel(const Expression& call);

}  // namespace weir::rows
