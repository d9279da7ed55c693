#include <weir/sql/temporal_relation.hpp>

#include <algorithm>
#include <array>

#include <weir/sql/fingerprint.hpp>
#include <weir/sql/graph_builder.hpp>
#include <weir/sql/partitions.hpp>

namespace weir::sql {
namespace {

/// Rows are partitioned by the first unique key, so only its changes stay in order.
Properties temporal_properties(Properties properties, const Location& location) {
  for (Attribute& column : properties.columns) column = column.without_time();
  if (properties.append_only()) properties.update_cause = "a condition on the current time, " + location.where();
  if (properties.unique_keys.size() > 1) properties.keys_in_order = false;
  properties.changes = Changes::Retracts;
  properties.never_late = false;
  return properties;
}

class TemporalRelation final : public Relation {
 public:
  TemporalRelation(const RelationPtr& input, TemporalCondition condition, const Location& location)
      : Relation({input}, temporal_properties(input->properties(), location), location), condition_(std::move(condition)) {}

  std::string identity() const override {
    return "while " + std::to_string(condition_.column) + test_text() + rows::identity_of(condition_.bound);
  }

  RelationFingerprint fingerprint(const Fingerprinter& plan) const override {
    RelationFingerprint made = plan.of(input());
    const Fingerprints parts = {made.columns[condition_.column], hash_bytes(test_text()), plan.of(condition_.bound, {})};
    made.base = combined_fingerprint(made.rows(), parts);
    made.filters.clear();
    return made;
  }

  std::vector<ColumnList> needs(const ColumnList& wanted) const override {
    ColumnList needed = wanted;
    needed.push_back(condition_.column);
    if (const auto& keys = input().properties().unique_keys; !keys.empty()) std::ranges::copy(keys.front(), std::back_inserter(needed));
    return {needed};
  }

  Rebuilt rebuilt(const ColumnList& /*wanted*/, const std::vector<Rebuilt>& inputs) const override {
    TemporalCondition condition = condition_;
    condition.column = inputs.front().mapping[condition.column];
    return {filtered_by_clock(inputs.front().relation, std::move(condition), location()), inputs.front().mapping};
  }

  std::vector<InputFilter> filters_below(const Expression& conjunct) const override { return {{0, conjunct}}; }

  Description describe() const override {
    Description description{"while " + condition_text(), {{"the rows whose result will change", "until it has changed"}}};
    description.depends_on(Dependency::Kind::ProcessingTime, "NOW");
    return description;
  }

  RowStream build(GraphBuilder& builder) const override {
    const ColumnList all = first_columns(width());
    const auto& keys = input().properties().unique_keys;
    const RowInput in = grouped_by(builder.stream_of(input()), keys.empty() ? all : keys.front());
    std::string table = stored_columns(*this, all) + " by " + rows::to_text(columns()[condition_.column].type.or_null()) + ", dealt by " +
                        identity_of(in.partitioned_by);
    std::ranges::replace(table, '/', ':');
    const rows::TemporalFilterSpec spec{.output = row_type(),
                                        .column = condition_.column,
                                        .test = condition_.test,
                                        .bound = condition_.bound,
                                        .partitioned_by = in.partitioned_by,
                                        .table = shortened(std::move(table), kLongestTableName)};
    return builder.add({.name = builder.state_name("while " + condition_text()),
                        .make = rows::temporal_filter(spec),
                        .inputs = {in},
                        .type = spec.output,
                        .partitioned_by = {in.partitioned_by}});
  }

 private:
  static constexpr std::size_t kLongestTableName = 120;  // bytes; a longer name ends in a hash

  std::string test_text() const {
    constexpr std::array kTests = {" < ", " <= ", " = ", " >= ", " > "};
    return kTests.at(static_cast<std::size_t>(condition_.test));
  }
  std::string condition_text() const {
    return input().text_of(input().column(condition_.column)) + test_text() + rows::to_text(condition_.bound);
  }

  TemporalCondition condition_;
};

}  // namespace

RelationPtr filtered_by_clock(const RelationPtr& input, TemporalCondition condition, const Location& location) {
  return std::make_shared<TemporalRelation>(input, std::move(condition), location);
}

bool is_filter_by_clock(const Relation& relation) { return dynamic_cast<const TemporalRelation*>(&relation) != nullptr; }

}  // namespace weir::sql
