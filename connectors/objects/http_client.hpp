// The earlier path of this header, which programs may still include.
#pragma once

#include <weir/http_client/http_client.hpp>
