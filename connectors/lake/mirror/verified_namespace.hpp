// The target of a verification that is a namespace of an Iceberg catalog. No server can compute its checksums, so the job reads the tables,
// and derives from each row the bytes that the source's server hashes.
#pragma once

#include <weir/connectors/verified_target.hpp>
#include <weir/lake/lake_address.hpp>

namespace weir::lake {

databases::ConnectVerifiedTarget verified_namespace(LakeProperties catalog, std::string database);

}  // namespace weir::lake
