// A test case that this machine cannot run says why, and then returns. See tests/README.md.
#pragma once

#include <string_view>

namespace weir::testing {

void report_skip(std::string_view reason);

}  // namespace weir::testing
