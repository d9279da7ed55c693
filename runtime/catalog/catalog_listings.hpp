// SHOW and DESCRIBE over the cluster's catalog.
#pragma once

#include <weir/shell/catalog_command.hpp>
#include <weir/shell/cluster_catalog.hpp>

namespace weir::shell {

/// Throws Failure.
api::QueryResult catalog_listing(const CatalogCommand& command, ClusterCatalog& catalog, const Principal& principal);

}  // namespace weir::shell
