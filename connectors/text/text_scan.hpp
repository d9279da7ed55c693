// For programs that include the header by this name.
#pragma once

#include <weir/encoding/text_scan.hpp>
