// Creates the sink of a statement. INSERT matches columns by position, regardless of their names in the query.
#pragma once

#include <weir/sql/named_relations.hpp>
#include <weir/sql/query_binder.hpp>
#include <weir/sql/sink.hpp>

namespace weir::sql {

/// Binds a statement of the kind Insert. Throws SqlError.
std::shared_ptr<const Sink> bind_insert(const syntax::Statement& insert, QueryBinder& binder, const NamedRelations& named);

/// Creates the sink that stores the rows of a materialized view.
std::shared_ptr<const Sink> bind_materialized_view(const CatalogEntryPtr& view, const RelationPtr& rows);

/// Creates the sink of a bare SELECT, whose rows go to the connector 'print'.
std::shared_ptr<const Sink> bind_printed(const RelationPtr& rows, const Location& location, const ScriptSettings& settings,
                                         const rows::TableConnectors& connectors);

}  // namespace weir::sql
