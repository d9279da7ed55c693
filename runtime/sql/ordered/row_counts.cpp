#include <weir/sql/postgres_expressions.hpp>
#include <weir/sql/row_counts.hpp>

#include <algorithm>

namespace weir::sql {

std::int64_t bind_row_count(const syntax::Expr& count, const ExpressionContext& context, const std::string& what) {
  rows::Expression given = bind_constant(count, context, what);
  if (context.postgres != nullptr) {
    given = with_inferred_type(count, given, oids::kInt8, context);
    if (given.is_null() && what == "OFFSET") return 0;
    if (given.is_null() && (what == "LIMIT" || context.postgres->only_describes)) return kMostRowsCounted;
  }
  if (given.is_null() || !given.type().is_exact() || given.type().scale != 0 || given.value().integer() < 0) {
    throw SqlError(what == "OFFSET" ? sqlstate::kInvalidOffset : sqlstate::kInvalidLimit, count.location,
                   what + " must be a non-negative integer");
  }
  return static_cast<std::int64_t>(std::min<Int128>(given.value().integer(), kMostRowsCounted));
}

}  // namespace weir::sql
