// Makes the sink of a statement. INSERT goes by position, whatever the query calls its columns.
#pragma once

#include <weir/sql/named_relations.hpp>
#include <weir/sql/query_binder.hpp>
#include <weir/sql/sink.hpp>

namespace weir::sql {

/// A statement of the kind Insert. Throws SqlError.
std::shared_ptr<const Sink> bind_insert(const syntax::Statement& insert, QueryBinder& binder, const NamedRelations& named);

/// Keeps the rows of a materialized view.
std::shared_ptr<const Sink> bind_kept(const CatalogEntryPtr& view, QueryBinder& binder);

/// A bare SELECT, whose rows go to the connector 'print'.
std::shared_ptr<const Sink> bind_printed(const syntax::Query& query, QueryBinder& binder, const rows::TableConnectors& connectors);

}  // namespace weir::sql
