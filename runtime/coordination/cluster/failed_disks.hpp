// Replaced by <weir/coordination/quarantine.hpp>. This path remains for programs that include it.
#pragma once

#include <weir/coordination/quarantine.hpp>
