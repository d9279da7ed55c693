// Plans CREATE, ALTER and DROP of the databases and tables of a writable external catalog. It changes no server: the script's catalog shows
// the predicted result, and the change becomes a step of the script. All functions throw SqlError.
#pragma once

#include <weir/sql/external_catalog.hpp>
#include <weir/sql/job_planner.hpp>

namespace weir::sql {

struct PlannedDdl {
  std::optional<CatalogStep> step = {};  // empty if there is nothing to do
  CatalogEntryPtr created = {};          // the table that CREATE TABLE ... AS fills
  std::vector<CatalogEntryPtr> changed = {};
  std::vector<Notice> notices = {};
};

/// Contacts no server.
bool is_external_ddl(const syntax::Statement& statement, const Catalog& catalog);

/// `columns_of` binds the query of CREATE TABLE ... AS.
PlannedDdl plan_external_ddl(const syntax::Statement& statement, Catalog& catalog,
                             const std::function<std::vector<DescribedColumn>(const syntax::Query&)>& columns_of);

}  // namespace weir::sql
