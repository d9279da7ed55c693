// An earlier name of joined_values.hpp.
#pragma once

#include <weir/connectors/joined_values.hpp>
