// Plans the stored materialized views that a job maintains itself. They reach the planner as catalog objects with a definition and without a
// job, and the job's script has the statement EXECUTE MATERIALIZED VIEW for each. The functions throw SqlError.
#pragma once

#include <vector>

#include <weir/graph/catalog_links.hpp>
#include <weir/sql/job_planner.hpp>

namespace weir::sql {

struct ExpressionContext;
class NamedRelations;

inline bool is_stored_materialized_view(const CatalogEntry& entry) {
  return entry.stored && entry.kind == CatalogEntry::Kind::MaterializedView;
}

/// Binds the view with its own settings and dialect, so that it means the same to all its readers.
std::shared_ptr<const Relation> bind_stored_view(const CatalogEntryPtr& view, NamedRelations& named, const ExpressionContext& of_reader);

/// Fills in the `reads` and `sources` of a view that has been bound. `text` is the key under which the catalog has recorded its uses.
void record_inputs(CatalogObject& view, const std::string& text, const Catalog& catalog, const JobPlanner& planner);

struct AddedView {
  CatalogObject object;  // for the job's links
  std::vector<CatalogEntryPtr> tables = {};
};
AddedView add_stored_view(const syntax::Name& name, const Catalog& catalog, JobPlanner& planner);

}  // namespace weir::sql
