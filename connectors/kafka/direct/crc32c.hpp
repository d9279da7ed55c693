// The checksum of Kafka's record batches.
#pragma once

#include <weir/connectors/crc32c.hpp>

namespace weir::kafka {

using weir::crc32c;
using weir::has_crc32c;

}  // namespace weir::kafka
