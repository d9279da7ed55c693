// The former location of base/crc32c.hpp.
#pragma once

#include <weir/base/crc32c.hpp>
