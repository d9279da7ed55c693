// The earlier path of this header, which programs may still include.
#pragma once

#include <weir/http_client/zero_copy_sender.hpp>
