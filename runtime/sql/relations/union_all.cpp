#include <weir/sql/union_all.hpp>

#include <algorithm>

#include <weir/rows/pass_rows.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/fingerprint.hpp>
#include <weir/sql/graph_builder.hpp>

namespace weir::sql {
namespace {

void keep_common_properties(Attribute& column, const Attribute& other) {
  if (other.type.nullable) column.type = column.type.or_null();
  if (column.time != other.time) column.time = TimeKind::None;
  if (column.window != other.window) column.window.reset();
  if (column.constant != other.constant) column.constant.reset();
  if (!other.after_watermark_ms) column.after_watermark_ms.reset();
  if (column.after_watermark_ms) column.after_watermark_ms = std::min(column.after_watermark_ms, other.after_watermark_ms);
}

Properties union_properties(const Relations& inputs) {
  Properties properties{.columns = inputs.front()->columns(), .bounded = true, .never_late = true};
  for (const RelationPtr& input : inputs) {
    const Properties& known = input->properties();
    for (std::size_t column = 0; column < properties.columns.size(); ++column)
      keep_common_properties(properties.columns[column], known.columns[column]);
    if (properties.append_only() && !known.append_only()) {
      properties.changes = Changes::Retracts;
      properties.update_cause = known.update_cause;
    }
    properties.bounded = properties.bounded && known.bounded;
    properties.never_late = properties.never_late && known.never_late;
  }
  return properties;
}

class UnionAll final : public Relation {
 public:
  UnionAll(const Relations& inputs, const Location& location) : Relation(inputs, union_properties(inputs), location) {}

  std::string identity() const override { return "union all"; }
  RelationFingerprint fingerprint(const Fingerprinter& plan) const override {
    Relations branches = inputs();
    std::ranges::stable_sort(branches, {}, [&](const RelationPtr& branch) { return plan.of(*branch).rows(); });
    RelationFingerprint made{.base = hash_bytes(identity()), .columns = Fingerprints(width())};
    for (const RelationPtr& branch : branches) {
      const RelationFingerprint& one = plan.of(*branch);
      made.base = hash_join(made.base, one.rows());
      for (std::size_t column = 0; column < width(); ++column) made.columns[column] = hash_join(made.columns[column], one.columns[column]);
    }
    return made;
  }
  std::vector<ColumnList> needs(const ColumnList& wanted) const override { return {inputs().size(), wanted}; }

  Rebuilt rebuilt(const ColumnList& wanted, const std::vector<Rebuilt>& inputs) const override {
    Relations narrow;
    for (const Rebuilt& input : inputs) narrow.push_back(with_columns(input.relation, renumbered(wanted, input.mapping)));
    return {std::make_shared<UnionAll>(narrow, location()), inverse_mapping(wanted, width())};
  }

  std::vector<InputFilter> filters_below(const Expression& conjunct) const override {
    std::vector<InputFilter> filters;
    filters.reserve(inputs().size());
    for (std::size_t i = 0; i < inputs().size(); ++i) filters.push_back({i, conjunct});
    return filters;
  }

  Description describe() const override { return {"union all"}; }

  RowStream build(GraphBuilder& builder) const override {
    std::vector<RowInput> streams = mapped(inputs(), [&](const RelationPtr& input) { return forwarded(builder.stream_of(*input)); });
    const rows::RowTypePtr type = row_type();
    return builder.add({.name = "union", .make = rows::pass_rows({.output = type}), .inputs = std::move(streams), .type = type});
  }
};

}  // namespace

bool is_union_all(const Relation& relation) { return dynamic_cast<const UnionAll*>(&relation) != nullptr; }

RelationPtr union_all(Relations inputs, const Location& location) {
  return inputs.size() == 1 ? std::move(inputs.front()) : std::make_shared<UnionAll>(inputs, location);
}

}  // namespace weir::sql
