// Keeps the name that earlier releases installed.
#pragma once

#include <weir/base/prefetch.hpp>

namespace weir::rows {

using weir::prefetch_bytes;

}  // namespace weir::rows
