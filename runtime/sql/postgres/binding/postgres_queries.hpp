// The part of the query binder that applies only to queries of the PostgreSQL port. All functions throw SqlError.
#pragma once

#include <functional>
#include <optional>

#include <weir/sql/block_scope.hpp>

namespace weir::sql {

/// Returns null unless the path refers to pg_catalog or information_schema.
RelationPtr bind_system_table(QueryBinder& binder, const syntax::Path& path);

/// Expands the block's rows by the set-returning functions of a select list, which advance in step. Returns the value of each call.
BoundCalls bind_set_returning_calls(QueryBinder& binder, const std::vector<syntax::Item>& items, Block& block);

/// Binds the name of a table as a ROW of its columns, as in row_to_json(t).
std::optional<Expression> bind_whole_row(const Scope& scope, const syntax::Path& path, const ExpressionContext& context);

/// Marks the columns of the tables that a join pads with NULLs, for bind_whole_row().
void mark_padded_tables(Scope& scope, const syntax::From& join);
/// Gives the columns of a function in FROM their names and types in PostgreSQL.
void adapt_function_columns(Scope& scope, const syntax::From& function);

/// Converts each regclass and similar column of a result to its name.
RelationPtr with_object_names(const RelationPtr& result, const ExpressionContext& context);

}  // namespace weir::sql
