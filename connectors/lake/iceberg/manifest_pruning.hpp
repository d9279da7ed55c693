// Decides from partition values and statistics whether a scan needs a manifest or a file. Instead of projecting the predicate through a
// transform, it derives the range of source values that a partition can hold. Pure.
#pragma once

#include <weir/lake/manifests.hpp>

namespace weir::lake::iceberg {

struct Spec;

bool may_match(const ScanRequest& request, const Spec& spec, const Manifest& manifest);
bool may_match(const ScanRequest& request, const Spec& spec, const ManifestEntry& entry);

}  // namespace weir::lake::iceberg
