// Where the tables of a statement are stored. The planner compares these locations to decide which statements can share a job.
#pragma once

#include <set>

#include <weir/sql/catalog.hpp>

namespace weir::sql {

/// The storage locations of tables whose contents a statement reads when it starts, as paths that end in a slash.
using Stores = std::set<std::string>;

/// Adds the storage location of a table, unless the table is monitored continuously or stores nothing.
void add_store(Stores& stores, const CatalogEntry& table);
/// The same with the table's OPTIONS hints, and with one spelling for each location. Follows symbolic links.
void add_resolved_store(Stores& stores, CatalogEntry table, const std::vector<syntax::Hint>& hints);

/// Returns true if a location of one set equals, contains or lies within a location of the other.
bool overlap(const Stores& some, const Stores& others);
/// Like overlap(), but normalizes the paths lexically. Only overwrites use it, since stored state depends on where jobs end.
bool share_files(const Stores& some, const Stores& others);

}  // namespace weir::sql
