// Stands in for a part that is not linked yet.
#include <weir/sql/clauses.hpp>

namespace weir::sql {

bool is_group_call(const syntax::Expr&) { return false; }
Groups bind_group_by(QueryBinder&, const GroupClause& clause, Block) { throw SqlError(clause.place, "this clause is not linked yet"); }
RelationPtr bind_distinct(QueryBinder&, RelationPtr, const Place& place) { throw SqlError(place, "this clause is not linked yet"); }
RelationPtr bind_window_table(QueryBinder&, const syntax::From& from, Block) {
  throw SqlError(from.place, "this clause is not linked yet");
}

}  // namespace weir::sql
