// Who ends a program may reach it twice at once: `timeout` signals the program and then its whole group, and a wrapper passes on what the
// terminal has sent to both. That is one wish, not the second one, which ends the program without a last checkpoint.
#pragma once

#include <weir/base/time.hpp>

namespace weir {

constexpr Duration kSameSignal{250};  // after the first; nobody means it again sooner

}  // namespace weir
