// The earlier path of this header, which programs may still include.
#pragma once

#include <weir/connectors/avro_encoding.hpp>
