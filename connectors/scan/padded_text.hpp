// For programs that include assign_padded() by this name.
#pragma once

#include <weir/record/short_strings.hpp>
