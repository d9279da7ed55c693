// Binds ORDER BY, LIMIT and OFFSET. With a limit the query is a Top-N. Without one, rows are sorted as the watermark passes them, or at the
// end of the input.
#include <algorithm>
#include <utility>

#include <weir/sql/clauses.hpp>
#include <weir/sql/postgres_calls.hpp>
#include <weir/sql/ranked_rows.hpp>
#include <weir/sql/row_counts.hpp>
#include <weir/sql/sorted_by_time.hpp>

namespace weir::sql {
namespace {

rows::RankRange bind_limits(const syntax::Query& query, const ExpressionContext& context) {
  rows::RankRange ranks;
  if (query.offset) ranks.skipped = static_cast<std::size_t>(bind_row_count(*query.offset, context, "OFFSET"));
  if (query.limit) ranks.last = ranks.skipped + static_cast<std::size_t>(bind_row_count(*query.limit, context, "LIMIT"));
  return ranks.skipped < ranks.last ? ranks : rows::RankRange{0, 0};
}

}  // namespace

RelationPtr bind_order(QueryBinder& binder, const syntax::Query& query, OrderClause clause) {
  using Strategy = RankedRows::Strategy;
  RelationPtr input = std::move(clause.input);
  const Properties& known = input->properties();
  const Location location =
      query.order_by.empty() ? (query.limit ? *query.limit : *query.offset).location : query.order_by.front().value.location;
  const auto order = binder.context().dialect == Dialect::Postgres ? in_postgres_order(query.order_by) : query.order_by;
  RankedRows::Spec spec{.partitions = Partitions::of(*input, clause.correlation, order, clause.keys),
                        .ranks = bind_limits(query, binder.context()),
                        .settings = RankSettings::of(binder.settings(), binder.session())};
  const bool limited = query.limit || query.offset;
  const bool in_arrival_order = known.append_only() && spec.partitions.order == rows::RowOrder{};
  if (in_arrival_order && !limited) return input;
  if (in_arrival_order) {
    spec.strategy = Strategy::First;
    spec.settings.time_to_live.reset();
  } else if (!limited && !spec.settings.batch && known.append_only() && spec.partitions.ascends_in_time(*input)) {
    return sorted_by_time(input, std::move(spec.partitions), location);
  } else if (!limited || spec.settings.batch) {
    spec.strategy = Strategy::AtEnd;
  }
  return std::make_shared<RankedRows>(input, std::move(spec), location);
}

}  // namespace weir::sql
