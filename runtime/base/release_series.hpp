// Which versions of Weir work together.
//
//   version := series '.' patch        0.6.2
//   series  := major '.' minor
//
// The series is the number of the ABI. A patch release changes no message between nodes, no entry of the replicated log, no plan of a job
// and no type that a bundle touches, and removes no exported symbol. A release that does begins a new series; coordination/protocol.hpp
// says which series form a cluster.
#pragma once

#include <string_view>
#include <utility>

namespace weir {

constexpr std::string_view series_of(std::string_view version) { return version.substr(0, version.rfind('.')); }

/// Whether `version` is `earlier`, or a later patch release of its series.
constexpr bool continues_release(std::string_view version, std::string_view earlier) {
  return series_of(version) == series_of(earlier) && std::pair(version.size(), version) >= std::pair(earlier.size(), earlier);
}

}  // namespace weir
