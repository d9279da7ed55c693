// For programs that include the reading of JSON's texts by this name.
#pragma once

#include <weir/connectors/json_lockstep.hpp>
