// The earlier place of <weir/base/nearest_word.hpp>, for programs that include it from here.
#pragma once

#include <weir/base/nearest_word.hpp>
