#include <weir/sql/grouping_sets.hpp>

#include <algorithm>

#include <weir/rows/row_copies.hpp>
#include <weir/sql/fingerprint.hpp>
#include <weir/sql/graph_builder.hpp>

namespace weir::sql {
namespace {

constexpr std::size_t kMostGroupingSets = 4096;  // a CUBE of 12 keys; each set copies every row

using KeyNumberer = std::function<std::uint32_t(const syntax::Expr&)>;

void check_set_count(std::size_t count, const Location& location) {
  if (count > kMostGroupingSets) throw SqlError(location, "GROUP BY has more than " + std::to_string(kMostGroupingSets) + " grouping sets");
}

GroupingSets crossed(const GroupingSets& left, const GroupingSets& right, const Location& location) {
  check_set_count(left.size() * right.size(), location);
  GroupingSets sets;
  for (const ColumnList& one : left) {
    for (const ColumnList& other : right) {
      sets.push_back(one);
      sets.back().insert(sets.back().end(), other.begin(), other.end());
    }
  }
  return sets;
}

GroupingSets sets_of_item(const syntax::Expr& item, const KeyNumberer& number_of) {
  const bool is_list = item.is_call("GROUPING SETS");
  if (!is_list && !item.is_call("ROW") && !item.is_call("ROLLUP") && !item.is_call("CUBE")) return {{number_of(item)}};
  GroupingSets sets = is_list ? GroupingSets() : GroupingSets(1);
  for (const syntax::Expr& part : item.arguments) {
    GroupingSets of_part = sets_of_item(part, number_of);
    if (is_list || item.is_call("ROLLUP")) {
      if (!is_list) of_part = crossed({sets.back()}, of_part, item.location);
      sets.insert(sets.end(), of_part.begin(), of_part.end());
      check_set_count(sets.size(), item.location);
      continue;
    }
    if (item.is_call("CUBE")) of_part.emplace_back();
    sets = crossed(sets, of_part, item.location);
  }
  return sets;
}

class SetCopies final : public Relation {
 public:
  SetCopies(const RelationPtr& input, ColumnList keys, GroupingSets sets, const Location& location)
      : Relation({input}, properties_of(*input, keys, sets), location), spec_{std::move(keys), std::move(sets)} {}

  const CopiedSets& spec() const { return spec_; }

  std::string identity() const override {
    std::string text = "grouping sets of " + identity_of(spec_.keys);
    for (const ColumnList& set : spec_.sets) text += ";" + identity_of(set);
    return text;
  }
  RelationFingerprint fingerprint(const Fingerprinter& plan) const override {
    Fingerprint rule = combined_fingerprint(hash_bytes("grouping sets"), items_at(plan.of(input()).columns, spec_.keys));
    for (const ColumnList& set : spec_.sets) rule = hash_join(rule, hash_bytes(identity_of(set)));
    return plan.per_row(*this, rule, first_columns(input().width()));
  }

  std::vector<ColumnList> needs(const ColumnList& wanted) const override { return {with_input_columns(spec_.keys, wanted)}; }

  Rebuilt rebuilt(const ColumnList& /*wanted*/, const std::vector<Rebuilt>& inputs) const override {
    const auto& [source, moved] = inputs.front();
    return {copied_for_sets(source, renumbered(spec_.keys, moved), spec_.sets, location()),
            mapping_with_added(inputs.front(), spec_.keys.size() + 1)};
  }

  std::vector<InputFilter> filters_below(const Expression& conjunct) const override {
    if (!std::ranges::includes(first_columns(input().width()), rows::columns_of(conjunct))) return {};
    return {{0, conjunct}};
  }

  Description describe() const override { return {"each row for " + std::to_string(spec_.sets.size()) + " grouping sets"}; }

  RowStream build(GraphBuilder& builder) const override {
    rows::GroupingSetsSpec spec{spec_.keys, {}, row_type()};
    for (const ColumnList& set : spec_.sets) {
      std::vector<bool>& has = spec.sets.emplace_back(spec_.keys.size());
      for (const std::uint32_t key : set) has[key] = true;
    }
    const RowStream stream = builder.stream_of(input());
    return builder.add({.name = "sets",
                        .make = rows::grouping_sets(spec),
                        .inputs = {forwarded(stream)},
                        .type = spec.output,
                        .partitioned_by = stream.partitioned_by});
  }

 private:
  static Properties properties_of(const Relation& input, const ColumnList& keys, const GroupingSets& sets) {
    Properties properties = input.properties();
    for (const std::uint32_t key : keys) properties.columns.push_back(input.columns()[key].without_time().or_null());
    std::string origin = "set of";
    for (const ColumnList& set : sets) origin += " (" + input.text_of(renumbered(set, keys)) + ")";
    for (ColumnList& key : properties.unique_keys) key.push_back(static_cast<std::uint32_t>(properties.columns.size()));
    properties.columns.push_back({.name = "$set", .type = rows::DataType::of(rows::TypeId::Int).not_null(), .origin = std::move(origin)});
    return properties;
  }

  CopiedSets spec_;
};

}  // namespace

GroupingSets grouping_sets_of(const std::vector<const syntax::Expr*>& items, const KeyNumberer& number_of) {
  GroupingSets sets(1);
  for (const syntax::Expr* item : items) sets = crossed(sets, sets_of_item(*item, number_of), item->location);
  for (ColumnList& set : sets) set = as_set(std::move(set));
  return sets;
}

RelationPtr copied_for_sets(const RelationPtr& input, ColumnList keys, GroupingSets sets, const Location& location) {
  return std::make_shared<SetCopies>(input, std::move(keys), std::move(sets), location);
}

const CopiedSets* copied_sets_of(const Relation& relation) {
  const auto* copies = dynamic_cast<const SetCopies*>(&relation);
  return copies != nullptr ? &copies->spec() : nullptr;
}

}  // namespace weir::sql
