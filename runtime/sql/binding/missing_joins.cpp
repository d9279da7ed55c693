// Stands in for a part that is not linked yet.
#include <weir/sql/clauses.hpp>

namespace weir::sql {

Block bind_join(QueryBinder&, const syntax::From& from, const Block*) { throw SqlError(from.place, "this clause is not linked yet"); }
Expression bind_subquery_value(QueryBinder&, const syntax::Expr& subquery, Block&) {
  throw SqlError(subquery.place, "this clause is not linked yet");
}
void filter_by_subquery(QueryBinder&, const syntax::Expr& conjunct, Block&) {
  throw SqlError(conjunct.place, "this clause is not linked yet");
}
RelationPtr bind_except_or_intersect(QueryBinder&, const syntax::Query& query, Relations) {
  throw SqlError(query.place, "this clause is not linked yet");
}

}  // namespace weir::sql
