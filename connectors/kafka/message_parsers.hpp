// An earlier name of record_decoder.hpp.
#pragma once

#include <weir/connectors/record_decoder.hpp>
