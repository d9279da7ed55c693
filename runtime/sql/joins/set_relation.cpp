// INTERSECT and EXCEPT, with and without ALL. Both inputs are hash-partitioned by all their columns.
#include <array>

#include <weir/rows/set_operation.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/clauses.hpp>
#include <weir/sql/fingerprint.hpp>
#include <weir/sql/graph_builder.hpp>
#include <weir/sql/join_text.hpp>

namespace weir::sql {
namespace {

using rows::SetOperation;

Properties set_properties(const Relations& inputs, SetOperation operation, const Location& location) {
  const Properties& left = inputs[0]->properties();
  const Properties& right = inputs[1]->properties();
  Properties properties{
      .columns = {}, .update_cause = left.append_only() ? right.update_cause : left.update_cause, .bounded = left.bounded && right.bounded};
  for (const Attribute& column : left.columns) properties.columns.push_back(column.without_time());
  const bool subtracts = operation == SetOperation::Except || operation == SetOperation::ExceptAll;
  if (subtracts || !left.append_only() || !right.append_only()) properties.changes = Changes::Retracts;
  if (subtracts && properties.update_cause.empty()) properties.update_cause = "EXCEPT, " + location.where();
  if (operation == SetOperation::Except || operation == SetOperation::Intersect)
    properties.unique_keys = {first_columns(left.columns.size())};
  return properties;
}

class SetRelation final : public Relation {
 public:
  struct Spec {
    SetOperation operation;
    std::optional<Duration> time_to_live;
    bool batch;
  };

  SetRelation(const Relations& inputs, const Spec& spec, const Location& location)
      : Relation(inputs, set_properties(inputs, spec.operation, location), location), spec_(spec) {}

  std::string identity() const override { return verb() + " " + text_of_ttl(spec_.time_to_live) + (spec_.batch ? " batch" : ""); }
  RelationFingerprint fingerprint(const Fingerprinter& plan) const override { return plan.of_whole_rows(*this, identity()); }
  std::vector<ColumnList> needs(const ColumnList&) const override { return {first_columns(width()), first_columns(width())}; }

  Rebuilt rebuilt(const ColumnList&, const std::vector<Rebuilt>& inputs) const override {
    const Relations relations{with_columns(inputs[0].relation, inputs[0].mapping), with_columns(inputs[1].relation, inputs[1].mapping)};
    return {std::make_shared<SetRelation>(relations, spec_, location()), first_columns(width())};
  }

  std::vector<InputFilter> filters_below(const Expression& conjunct) const override {
    // Filtering the left input is sufficient. The conjunct may have been simplified for NOT NULL columns, and so be wrong for the right
    // input.
    return {{0, conjunct}};
  }

  Description describe() const override {
    Description description{verb(), {{"each distinct row", text_of_ttl(spec_.time_to_live)}}};
    description.expires_after(spec_.time_to_live);
    return description;
  }

  RowStream build(GraphBuilder& builder) const override {
    const ColumnList all = first_columns(width());
    const rows::RowTypePtr type = row_type();
    return builder.add({.name = builder.state_name(verb() + " of " + text_of(all)),
                        .make = rows::set_operation({spec_.operation, {all, all}, type, spec_.time_to_live, spec_.batch}),
                        .inputs = {partitioned_by(builder.stream_of(input(0)), all), partitioned_by(builder.stream_of(input(1)), all)},
                        .type = type,
                        .partitioned_by = {all}});
  }

 private:
  std::string verb() const {
    constexpr std::array kVerbs{"intersect", "intersect all", "except", "except all"};
    return kVerbs[static_cast<std::size_t>(spec_.operation)];
  }

  Spec spec_;
};

}  // namespace

RelationPtr bind_except_or_intersect(QueryBinder& binder, const syntax::Query& query, Relations inputs) {
  const SetOperation distinct = query.kind == syntax::Query::Kind::Except ? SetOperation::Except : SetOperation::Intersect;
  const SetOperation all = query.kind == syntax::Query::Kind::Except ? SetOperation::ExceptAll : SetOperation::IntersectAll;
  const bool batch = binder.settings().batch;
  const SetRelation::Spec spec{query.all ? all : distinct, batch ? std::nullopt : binder.settings().state_ttl, batch};
  RelationPtr result = inputs.front();
  for (std::size_t i = 1; i < inputs.size(); ++i)
    result = std::make_shared<SetRelation>(Relations{result, std::move(inputs[i])}, spec, query.location);
  return result;
}

}  // namespace weir::sql
