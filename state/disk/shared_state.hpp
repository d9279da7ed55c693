// State that belongs to several operators has an operator of its own.
#pragma once

#include <string_view>

namespace weir {

/// Begins the name of such an operator. It spills to disk if any operator of its job does.
inline constexpr std::string_view kSharedIndexPrefix = "shared/index of ";

}  // namespace weir
