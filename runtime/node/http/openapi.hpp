// The HTTP API for programs: an OpenAPI 3.0 description, which the daemon serves at /api/v1/openapi.json. It is made from the
// table of routes, the records that they name, and api_notes.hpp. Tests hold it against what the daemon answers.
#pragma once

#include <string_view>

namespace weir {

/// JSON. Lives as long as the program.
std::string_view openapi_description();

}  // namespace weir
