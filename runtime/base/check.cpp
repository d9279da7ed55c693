#include <weir/base/check.hpp>

namespace weir::detail {

void fail_check(const char* condition, const char* file, int line, const char* text) { fail_check<>(condition, file, line, text); }

}  // namespace weir::detail
