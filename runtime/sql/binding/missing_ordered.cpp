// Stands in for a part that is not linked yet.
#include <weir/sql/clauses.hpp>

namespace weir::sql {

Expressions bind_over(QueryBinder&, const std::vector<const syntax::Expr*>& calls, Block&) {
  throw SqlError(calls[0]->place, "this clause is not linked yet");
}
RelationPtr bind_order(QueryBinder&, const syntax::Query& query, OrderClause) {
  throw SqlError(query.place, "this clause is not linked yet");
}
RelationPtr bind_match(QueryBinder&, const syntax::From& from, Block) { throw SqlError(from.place, "this clause is not linked yet"); }

}  // namespace weir::sql
