#include <weir/sql/sorted_by_time.hpp>

#include <utility>

#include <weir/rows/time_ordered_operator.hpp>
#include <weir/sql/fingerprint.hpp>

namespace weir::sql {
namespace {

class SortedByTime final : public Relation {
 public:
  SortedByTime(const RelationPtr& input, Partitions order, const Location& location)
      : Relation({input}, properties_of(*input, order), location), order_(std::move(order)) {}

  std::string identity() const override { return "sort " + order_.identity(); }
  RelationFingerprint fingerprint(const Fingerprinter& plan) const override { return plan.of_whole_rows(*this, identity()); }

  std::vector<ColumnList> needs(const ColumnList& wanted) const override {
    ColumnList needed = order_.columns();
    needed.insert(needed.end(), wanted.begin(), wanted.end());
    return {needed};
  }

  Rebuilt rebuilt(const ColumnList&, const std::vector<Rebuilt>& inputs) const override {
    return {std::make_shared<SortedByTime>(inputs.front().relation, order_.renumbered(inputs.front().mapping), location()),
            inputs.front().mapping};
  }

  Description describe() const override {
    return {
        .text = "sort" + order_.text(input()), .states = {{"all rows", "until the watermark reaches them"}}, .forwards_late_rows = true};
  }

  RowStream build(GraphBuilder& builder) const override {
    input().require_append_only("ORDER BY a time attribute", location());
    const PartitionedStep step = PartitionedStep::of(builder, *this, order_);
    const std::vector<rows::SortColumn>& sorted = order_.order.columns;
    return step.add(builder, describe().text,
                    rows::sort_by_time(step.partitioning, {sorted.front().column, {sorted.begin() + 1, sorted.end()}}));
  }

 private:
  static Properties properties_of(const Relation& input, const Partitions& order) {
    Properties properties = input.properties();
    for (std::uint32_t column = 0; column < input.width(); ++column) {
      if (column != order.order.columns.front().column) properties.columns[column].after_watermark_ms.reset();
    }
    return properties;
  }

  Partitions order_;
};

}  // namespace

RelationPtr sorted_by_time(const RelationPtr& input, Partitions order, const Location& location) {
  return std::make_shared<SortedByTime>(input, std::move(order), location);
}

}  // namespace weir::sql
