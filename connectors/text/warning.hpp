// Connectors warn as other operators do.
#pragma once

#include <weir/base/operator_warning.hpp>
