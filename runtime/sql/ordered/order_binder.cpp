// ORDER BY, LIMIT and OFFSET. With a limit they are ranks; without, rows are sorted as the watermark passes, or when the input has ended.
#include <algorithm>
#include <utility>

#include <weir/rows/time_ordered_operator.hpp>
#include <weir/sql/clauses.hpp>
#include <weir/sql/ranked_rows.hpp>
#include <weir/sql/row_counts.hpp>

namespace weir::sql {
namespace {

class SortedByTime final : public Relation {
 public:
  SortedByTime(const RelationPtr& input, Partitions order, const Place& place)
      : Relation({input}, facts_of(*input, order), place), order_(std::move(order)) {}

  std::string identity() const override { return "sort " + order_.identity(); }

  std::vector<ColumnList> needs(const ColumnList& wanted) const override {
    ColumnList needed = order_.columns();
    needed.insert(needed.end(), wanted.begin(), wanted.end());
    return {needed};
  }

  Rebuilt rebuilt(const ColumnList&, const std::vector<Rebuilt>& inputs) const override {
    return {std::make_shared<SortedByTime>(inputs.front().relation, order_.renumbered(inputs.front().places), place()),
            inputs.front().places};
  }

  Description describe() const override { return {"sort" + order_.text(input()), {{"all rows", "until the watermark has reached them"}}}; }

  RowStream build(GraphBuilder& builder) const override {
    if (!input().facts().appends())
      throw SqlError(place(), "ORDER BY time needs rows that only append (" + input().facts().why_changes + ")");
    const PartitionedStep step = PartitionedStep::of(builder, *this, order_);
    const std::vector<rows::SortColumn>& sorted = order_.order.columns;
    return step.add(builder, describe().text,
                    rows::sort_by_time(step.partitioning, {sorted.front().column, {sorted.begin() + 1, sorted.end()}}));
  }

 private:
  static Facts facts_of(const Relation& input, const Partitions& order) {
    Facts facts = input.facts();
    for (std::uint32_t column = 0; column < input.width(); ++column) {
      if (column != order.order.columns.front().column) facts.columns[column].after_watermark_ms.reset();
    }
    return facts;
  }

  Partitions order_;
};

rows::RankRange bind_limits(const syntax::Query& query, const ExpressionContext& context) {
  rows::RankRange ranks;
  if (query.offset) ranks.skipped = static_cast<std::size_t>(bind_row_count(*query.offset, context, "OFFSET"));
  if (query.limit) ranks.last = ranks.skipped + static_cast<std::size_t>(bind_row_count(*query.limit, context, "LIMIT"));
  return ranks.skipped < ranks.last ? ranks : rows::RankRange{0, 0};
}

}  // namespace

RelationPtr bind_order(QueryBinder& binder, const syntax::Query& query, OrderClause clause) {
  using Way = RankedRows::Way;
  RelationPtr input = std::move(clause.input);
  const Facts& known = input->facts();
  const Place place = query.order_by.empty() ? (query.limit ? *query.limit : *query.offset).place : query.order_by.front().value.place;
  RankedRows::Spec spec{.partitions = Partitions::of(*input, clause.correlation, query.order_by, clause.keys),
                        .ranks = bind_limits(query, binder.context()),
                        .settings = RankSettings::of(binder.settings(), binder.session())};
  const bool limited = query.limit || query.offset;
  const bool in_arrival_order = known.appends() && spec.partitions.order == rows::RowOrder{};
  if (in_arrival_order && !limited) return input;
  if (in_arrival_order) {
    spec.way = Way::First;
    spec.settings.time_to_live.reset();
  } else if (!limited && !spec.settings.batch && known.appends() && spec.partitions.ascends_in_time(*input)) {
    return std::make_shared<SortedByTime>(input, std::move(spec.partitions), place);
  } else if (!limited || spec.settings.batch) {
    spec.way = Way::AtEnd;
  }
  return std::make_shared<RankedRows>(input, std::move(spec), place);
}

}  // namespace weir::sql
