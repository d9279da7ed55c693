// FOR SYSTEM_TIME AS OF a constant reads an earlier version of a Delta or Iceberg table. It stands for an OPTIONS hint.
#pragma once

#include <weir/sql/query_binder.hpp>

namespace weir::sql {

/// Returns true if the item has a FOR SYSTEM_TIME AS OF that refers to neither a column nor PROCTIME().
bool is_time_travel(const syntax::From& from);

/// `table` is null for a view. Throws SqlError if the table has no versions, or the time is not a constant timestamp.
syntax::Hint time_travel_hint(QueryBinder& binder, const syntax::From& from, const CatalogEntry* table);

}  // namespace weir::sql
