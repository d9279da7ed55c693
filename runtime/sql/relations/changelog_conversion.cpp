#include <weir/sql/changelog_conversion.hpp>

#include <weir/rows/newest_rows.hpp>
#include <weir/sql/changelog_compaction.hpp>
#include <weir/sql/fingerprint.hpp>
#include <weir/sql/optimiser.hpp>
#include <weir/sql/partitions.hpp>

namespace weir::sql {
namespace {

rows::Field change_kind_field() { return {"kind of change", rows::DataType::of(rows::TypeId::VarChar).not_null()}; }

class ToChangelog final : public Relation {
 public:
  ToChangelog(const RelationPtr& input, std::optional<ColumnList> key, const Location& location)
      : Relation({input}, properties_of(*input), location), key_(std::move(key)) {}

  std::string identity() const override { return "to changelog" + (key_ ? " by " + identity_of(*key_) : ""); }
  RelationFingerprint fingerprint(const Fingerprinter& plan) const override { return plan.of_whole_rows(*this, identity()); }

  /// An update of a column that nobody reads is still a change, so only processing time is pruned.
  std::vector<ColumnList> needs(const ColumnList& wanted) const override {
    ColumnList needed = with_input_columns(key_.value_or(ColumnList()), wanted);
    for (std::uint32_t column = 0; column < input().width(); ++column) {
      if (input().columns()[column].time != TimeKind::Processing) needed.push_back(column);
    }
    return {needed};
  }
  Rebuilt rebuilt(const ColumnList& /*wanted*/, const std::vector<Rebuilt>& inputs) const override {
    const Rebuilt& source = inputs.front();
    return {to_changelog(source.relation, key_ ? std::optional(renumbered(*key_, source.mapping)) : std::nullopt, location()),
            mapping_with_added(source, 1)};
  }

  Description describe() const override {
    Description description{"to changelog" + (key_ && !key_->empty() ? " by " + input().text_of(*key_) : "")};
    description.depends_on(Dependency::Kind::ArrivalOrder, "TO_CHANGELOG");
    return description;
  }
  RowStream build(GraphBuilder& builder) const override { return add_change_labels(builder, builder.stream_of(input()), key_); }

 private:
  static Properties properties_of(const Relation& input) {
    Properties properties{.columns = mapped(input.columns(), &Attribute::without_time), .bounded = input.properties().bounded};
    properties.columns.push_back({change_kind_field().name, change_kind_field().type});
    return properties;
  }

  std::optional<ColumnList> key_;
};

Properties from_changelog_properties(const Relation& input, const FromChangelog::Spec& spec, const Location& location) {
  Properties properties{.columns = input.columns(),
                        .changes = Changes::Retracts,
                        .update_cause = "FROM_CHANGELOG, " + location.where(),
                        .bounded = input.properties().bounded};
  properties.columns.pop_back();
  for (Attribute& column : properties.columns) {
    column.window.reset();
    column.after_watermark_ms.reset();
  }
  if (!spec.upsert_key.empty()) properties.unique_keys = {spec.upsert_key};
  return properties;
}

}  // namespace

RelationPtr to_changelog(const RelationPtr& input, std::optional<ColumnList> key, const Location& location) {
  return std::make_shared<ToChangelog>(input, std::move(key), location);
}

RowStream add_change_labels(GraphBuilder& builder, const RowStream& changes, const std::optional<ColumnList>& key) {
  rows::Fields fields = changes.type->fields();
  fields.push_back(change_kind_field());
  const rows::RowTypePtr type = rows::make_row_type(std::move(fields));
  return builder.add({.name = "to changelog",
                      .make = rows::label_changes(type, key),
                      .inputs = {forwarded(changes)},
                      .type = type,
                      .partitioned_by = changes.partitioned_by});
}

FromChangelog::FromChangelog(const RelationPtr& input, Spec spec, const Location& location)
    : Relation({input}, from_changelog_properties(*input, spec, location), location), spec_(std::move(spec)) {}

std::string FromChangelog::identity() const {
  std::string text = "from changelog by " + identity_of(spec_.upsert_key) + until_unused_for(spec_.time_to_live);
  for (const auto& [code, sign] : spec_.codes.signs) text.append(sign > 0 ? "+" : "-").append(rows::text_literal(code));
  return text + (spec_.codes.skips_unknown ? ";skips" : "") + (spec_.batch ? ";batch" : "");
}

RelationFingerprint FromChangelog::fingerprint(const Fingerprinter& plan) const {
  RelationFingerprint made = plan.of_whole_rows(*this, identity());
  for (const auto& [code, sign] : spec_.codes.signs) made.base = hash_join(hash_join(made.base, hash_bytes(code)), sign > 0 ? 1 : 0);
  return made;
}

std::vector<ColumnList> FromChangelog::needs(const ColumnList& wanted) const {
  ColumnList needed = with_input_columns(spec_.upsert_key, wanted);
  needed.push_back(static_cast<std::uint32_t>(width()));
  return {needed};
}

Rebuilt FromChangelog::rebuilt(const ColumnList& /*wanted*/, const std::vector<Rebuilt>& inputs) const {
  const auto& [source, moved] = inputs.front();
  Spec spec = spec_;
  spec.upsert_key = renumbered(spec_.upsert_key, moved);
  return {std::make_shared<FromChangelog>(source, std::move(spec), location()), ColumnList(moved.begin(), moved.end() - 1)};
}

Description FromChangelog::describe() const {
  Description description{"from changelog with codes in " + input().columns().back().origin};
  if (!spec_.upsert_key.empty()) {
    description.states.push_back({"a row per " + text_of(spec_.upsert_key), until_unused_for(spec_.time_to_live)});
    description.expires_after(spec_.time_to_live);
  }
  if (spec_.batch) description.states.push_back({"all current rows", "until the input ends"});
  description.depends_on(Dependency::Kind::ArrivalOrder, "FROM_CHANGELOG");
  return description;
}

RowStream FromChangelog::build(GraphBuilder& builder) const {
  const rows::RowTypePtr type = row_type();
  const RowInput coded = forwarded(builder.stream_of(input()));
  RowStream stream =
      builder.add({.name = "from changelog", .make = rows::sign_by_codes(type, spec_.codes), .inputs = {coded}, .type = type});
  const ColumnList& key = spec_.upsert_key;
  const std::string name = builder.state_name("from changelog", *this, key);
  if (!key.empty()) {
    stream = builder.add({.name = name,
                          .make = rows::changes_of_upserts(type, {key, key}, spec_.time_to_live),
                          .inputs = {partitioned_by(stream, key)},
                          .type = type,
                          .partitioned_by = {key}});
  }
  return spec_.batch ? add_compaction(builder, stream, name) : stream;
}

std::set<const Relation*> scans_read_as_changes(const Relations& roots) {
  std::set<const Relation*> scans;
  for (const RelationPtr& relation : inputs_first(roots)) {
    if (dynamic_cast<const FromChangelog*>(relation.get()) == nullptr) continue;
    const Relation* below = &relation->input();
    while (below->inputs().size() == 1 && below->describe().states.empty()) below = &below->input();
    scans.insert(below);
  }
  return scans;
}

}  // namespace weir::sql
