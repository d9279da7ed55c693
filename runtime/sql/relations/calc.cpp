#include <weir/sql/calc.hpp>

#include <algorithm>
#include <unordered_map>

#include <weir/rows/calls.hpp>
#include <weir/rows/newest_rows.hpp>
#include <weir/rows/simplify.hpp>
#include <weir/rows/type_rules.hpp>
#include <weir/sql/determinism.hpp>
#include <weir/sql/fingerprint.hpp>
#include <weir/sql/graph_builder.hpp>

namespace weir::sql {
namespace {

// Limits on the growth of an expression by substitution. Beyond them Calcs are not merged, so that nested views that each use a column
// twice do not grow its expression exponentially.
constexpr std::size_t kMostAddedParts = 1000;
constexpr std::size_t kDeepestSubstituted = 100;
constexpr int kMostCalcsToAbsorbThrough = 32;

/// Returns true if the cast maps different values to different values.
bool is_one_to_one(const rows::DataType& from, const rows::DataType& to) {
  if (rows::keeps_entries(from, to)) return true;
  if (from.is_integer() && to.is_integer()) return from.id <= to.id;
  if (from.is_exact() && to.id == rows::TypeId::Decimal) {
    const rows::DataType digits = rows::as_decimal(from);
    return digits.scale <= to.scale && digits.precision - digits.scale <= to.precision - to.scale;
  }
  if (from.is_timestamp() && from.id == to.id) return from.precision <= to.precision;
  return (from.is_exact() || from.is_timestamp()) && to.id == rows::TypeId::VarChar && to.precision == rows::kAnyLength &&
         from.id != rows::TypeId::TimestampLtz;
}

/// Returns, for each input column, the first result that is that column or an injective cast of it.
ColumnList mapping_of_keys(const Expressions& results, std::size_t width) {
  ColumnList sources;
  for (const Expression& result : results) {
    const Expression* value = &result;
    while (value->is_call("CAST") && is_one_to_one(value->argument(0).type(), value->type())) value = &value->argument(0);
    sources.push_back(value->is_column() ? value->index() : kNoColumn);
  }
  return inverse_mapping(sources, width);
}

std::optional<std::int64_t> after_watermark(const Expression& value, const Attributes& columns) {
  if (value.is_column()) return columns[value.index()].after_watermark_ms;
  if ((!value.is_call("+") && !value.is_call("-")) || !value.type().is_timestamp()) return std::nullopt;
  const Expression& distance = value.argument(1);
  if (!distance.is_constant() || distance.is_null() || distance.type().id != rows::TypeId::IntervalMillis) return std::nullopt;
  const std::optional<std::int64_t> base = after_watermark(value.argument(0), columns);
  const auto ms = static_cast<std::int64_t>(distance.value().integer());
  return base ? std::optional(value.is_call("+") ? *base + ms : *base - ms) : std::nullopt;
}

/// Marks the columns that `column = constant` fixes. Floating-point columns are skipped, since 0 and -0 are equal but distinct.
void add_constants(const Expression& condition, Attributes& columns) {
  for (const Expression& conjunct : rows::conjuncts_of(condition)) {
    if (!conjunct.is_call("=")) continue;
    const std::size_t side = conjunct.argument(0).is_column() ? 0 : 1;
    const Expression& column = conjunct.argument(side);
    const Expression& value = conjunct.argument(1 - side);
    if (!column.is_column() || !value.is_constant() || column.type().is_real() || column.type().is_nested()) continue;
    columns[column.index()].constant = Expression::constant(value.value(), column.type());
  }
}

Properties calc_properties(const Relation& input, const Calc::Spec& spec) {
  Properties properties = input.properties();
  add_constants(spec.condition, properties.columns);
  for (ColumnList& key : properties.unique_keys)
    std::erase_if(key, [&](std::uint32_t column) { return properties.columns[column].constant; });
  properties.unique_keys = surviving_keys(properties.unique_keys, mapping_of_keys(spec.results, input.width()));
  Attributes columns;
  for (std::size_t i = 0; i < spec.results.size(); ++i) {
    const Expression& result = spec.results[i];
    Attribute column =
        result.is_column() ? properties.columns[result.index()] : Attribute{.name = {}, .type = {}, .origin = input.text_of(result)};
    if (i < spec.names.size() && !spec.names[i].empty()) column.name = spec.names[i];
    if (column.name.empty()) column.name = shortened(column.origin, 60);
    column.type = result.type();
    column.after_watermark_ms = after_watermark(result, properties.columns);
    if (result.is_constant()) column.constant = result;
    if (result.is_call("PROCTIME")) column.time = TimeKind::Processing;
    columns.push_back(std::move(column));
  }
  properties.columns = std::move(columns);
  return properties;
}

Calc::Spec with_all_names(Calc::Spec spec) {
  spec.names.resize(spec.results.size());
  return spec;
}

RelationPtr make_calc(const RelationPtr& input, Calc::Spec spec, const Location& location) {
  return std::make_shared<Calc>(input, std::move(spec), location);
}

bool may_absorb(const Relation& relation) {
  const Relation* below = &relation;
  for (int calcs = 0; dynamic_cast<const Calc*>(below) != nullptr; below = &below->input()) {
    if (++calcs > kMostCalcsToAbsorbThrough) return false;
  }
  return !below->inputs().empty();
}

/// Returns true if there is a unique key whose old row is always retracted before its new row arrives.
bool has_ordered_key(const Properties& properties) { return !properties.unique_keys.empty() && properties.keys_in_order; }

}  // namespace

RelationPtr filtered(RelationPtr input, const Expression& condition, const Location& location) {
  Expressions offered;
  Expressions staying;
  for (const Expression& conjunct : rows::conjuncts_of(rows::simplify_condition(condition))) {
    (conjunct.is_deterministic() ? offered : staying).push_back(conjunct);
  }
  Expression rest = condition;
  std::optional<Absorbed> absorbed = offered.empty() || !may_absorb(*input) ? std::nullopt : input->absorb(offered);
  if (absorbed) {
    input = std::move(absorbed->relation);
    absorbed->rest.insert(absorbed->rest.end(), staying.begin(), staying.end());
    rest = rows::all_of(std::move(absorbed->rest));
  }
  rest = rows::simplify_condition(rest);
  return rest.is_true() ? input : make_calc(input, {rest, input->all_columns(), {}}, location);
}

RelationPtr projected(RelationPtr input, Expressions results, std::vector<std::string> names, const Location& location) {
  const RelationPtr owned = std::move(input);
  return make_calc(owned, {rows::boolean_of(true), std::move(results), std::move(names)}, location);
}

RelationPtr with_columns(RelationPtr input, const ColumnList& columns) {
  if (columns == first_columns(input->width())) return input;
  Expressions results = mapped(columns, [&](std::uint32_t column) { return input->column(column); });
  const Location location = input->location();
  return projected(std::move(input), std::move(results), {}, location);
}

Extended extended(RelationPtr input, const Expressions& values, const Location& location) {
  Expressions results = input->all_columns();
  std::unordered_map<Expression, std::uint32_t, Expression::Hash> added;
  ColumnList columns;
  for (const Expression& value : values) {
    if (value.is_column()) {
      columns.push_back(value.index());
      continue;
    }
    const auto [entry, is_new] = added.try_emplace(value, static_cast<std::uint32_t>(results.size()));
    if (is_new) results.push_back(value);
    columns.push_back(entry->second);
  }
  return {added.empty() ? std::move(input) : projected(std::move(input), std::move(results), {}, location), std::move(columns)};
}

Calc::Calc(const RelationPtr& input, Spec spec, const Location& location)
    : Relation({input}, calc_properties(*input, spec), location), spec_(with_all_names(std::move(spec))) {}

std::optional<Expression> Calc::below(const Expression& expression) const {
  std::size_t added = 0;
  std::size_t deepest = 0;
  bool repeatable = true;
  rows::walk(expression, [&](const Expression& part) {
    if (!part.is_column()) return true;
    const Expression& result = results()[part.index()];
    added += result.size() - 1;
    deepest = std::max(deepest, result.depth());
    repeatable = repeatable && (result.is_deterministic() || result.is_call("PROCTIME"));
    return true;
  });
  const bool large = added > kMostAddedParts || expression.size() + added > Expression::kLargest ||
                     (added > 0 && expression.depth() + deepest > kDeepestSubstituted);
  if (!repeatable || (large && !expression.is_column())) return std::nullopt;
  return rows::rewrite(expression, [&](const Expression& part) -> std::optional<Expression> {
    if (!part.is_column()) return std::nullopt;
    const Expression& result = results()[part.index()];
    const bool renamed = part.type().is_nested() && part.type() != result.type() && rows::same_values(part.type(), result.type());
    return renamed ? result.with_type(part.type()) : result;
  });
}

std::string Calc::identity() const {
  std::string text = "calc " + rows::identity_of(condition());
  for (const Expression& result : results()) text += ";" + rows::identity_of(result) + ":" + rows::to_text(result.type());
  return text;
}

RelationFingerprint Calc::fingerprint(const Fingerprinter& plan) const {
  RelationFingerprint made = plan.of(input());
  made.filters.merge(plan.of_conjuncts(condition(), made.columns));
  made.columns = plan.of(results(), made.columns);
  return made;
}

std::vector<ColumnList> Calc::needs(const ColumnList& wanted) const {
  ColumnList needed = rows::columns_of(condition());
  bool deterministic = condition().is_deterministic();
  for (const std::uint32_t column : wanted) {
    add_columns(needed, results()[column]);
    deterministic = deterministic && results()[column].is_deterministic();
  }
  const Properties& known = input().properties();
  if (!deterministic && known.changes == Changes::Retracts && !known.unique_keys.empty()) {
    needed.insert(needed.end(), known.unique_keys.front().begin(), known.unique_keys.front().end());
  }
  return {needed};
}

Rebuilt Calc::rebuilt(const ColumnList& wanted, const std::vector<Rebuilt>& inputs) const {
  const Rebuilt& source = inputs.front();
  Spec spec{rows::renumber(condition(), source.mapping), {}, {}};
  for (const std::uint32_t column : wanted) {
    spec.results.push_back(rows::renumber(results()[column], source.mapping));
    spec.names.push_back(columns()[column].name);
  }
  return {make_calc(source.relation, std::move(spec), location()), inverse_mapping(wanted, width())};
}

std::optional<Absorbed> Calc::absorb(const Expressions& conjuncts) const {
  Expressions offered;
  Expressions rest;
  for (const Expression& conjunct : conjuncts) {
    const std::vector<InputFilter> filters = filters_below(conjunct);
    if (filters.empty()) rest.push_back(conjunct);
    else offered.push_back(filters.front().condition);
  }
  const std::optional<Absorbed> absorbed = offered.empty() ? std::nullopt : input().absorb(offered);
  if (!absorbed) return std::nullopt;
  Expressions own = rows::conjuncts_of(condition());
  own.insert(own.end(), absorbed->rest.begin(), absorbed->rest.end());
  return Absorbed{make_calc(absorbed->relation, {rows::all_of(std::move(own)), results(), spec_.names}, location()), std::move(rest)};
}

std::vector<InputFilter> Calc::filters_below(const Expression& conjunct) const {
  const std::optional<Expression> moved = below(conjunct);
  if (!moved || !moved->is_deterministic()) return {};
  return {{0, rows::simplify_condition(*moved)}};
}

RelationPtr Calc::as_upserts(const ColumnList& key) const {
  const ColumnList mapping = mapping_of_keys(results(), input().width());
  for (const ColumnList& inner : input().properties().unique_keys) {
    // A filter on non-key columns might pass a key's old row and drop its new one. Without a retraction the old row would then remain.
    if (as_set(renumbered(inner, mapping)) != as_set(key) || !std::ranges::includes(inner, rows::columns_of(condition()))) continue;
    if (!condition().is_deterministic()) continue;
    if (const RelationPtr upserts = input().as_upserts(inner)) return make_calc(upserts, spec_, location());
  }
  return nullptr;
}

bool Calc::stores_results() const {
  const bool deterministic = condition().is_deterministic() && std::ranges::all_of(results(), &Expression::is_deterministic);
  return input().properties().changes == Changes::Retracts && !deterministic;
}

Description Calc::describe() const {
  std::string text = condition().is_true() ? "" : "where " + input().text_of(condition());
  std::string computed;
  for (const Expression& result : results()) {
    if (!result.is_column()) computed += (computed.empty() ? "" : ", ") + input().text_of(result);
  }
  if (!computed.empty()) text += (text.empty() ? "compute " : "; compute ") + computed;
  Description description{text};
  describe_varying_calls(condition(), description);
  for (const Expression& result : results()) describe_varying_calls(result, description);
  if (!stores_results()) return description;
  if (!has_ordered_key(input().properties())) {
    description.states.push_back({"all current rows"});
  } else {
    const ColumnList& key = input().properties().unique_keys.front();
    description.states.push_back({key.empty() ? "one row" : "a row per " + input().text_of(key)});
  }
  return description;
}

RowStream Calc::build(GraphBuilder& builder) const {
  if (stores_results()) return build_stateful(builder);
  return builder.add_calc(builder.stream_of(input()), condition(), results(), row_type());
}

RowStream Calc::build_stateful(GraphBuilder& builder) const {
  const Properties& known = input().properties();
  // Without a unique key, a row is identified by the columns that the Calc reads: rows that are equal in those are interchangeable.
  const bool keyed = has_ordered_key(known);
  const ColumnList key = keyed ? known.unique_keys.front() : as_set(needs(first_columns(width())).front());
  Expressions values = results();
  values.push_back(condition());
  ColumnList key_indexes;
  for (const std::uint32_t column : key) {
    key_indexes.push_back(static_cast<std::uint32_t>(values.size()));
    values.push_back(input().column(column));
  }
  rows::Fields kept;
  for (const Expression& value : values) kept.push_back({value.is_column() ? std::string(value.name()) : "value", value.type()});
  const rows::RowTypePtr type = rows::make_row_type(kept, rows::RowType::Signs::Some);
  const RowInput in = grouped_by(builder.add_calc(builder.stream_of(input()), rows::boolean_of(true), values, type), key_indexes);
  const rows::KeyColumns partitioned{key_indexes, in.partitioned_by};
  const RowStream remembered =
      builder.add({.name = builder.state_name(keyed ? "computed values" : "computed " + text_of(first_columns(width())), input(), key),
                   .make = keyed ? rows::changes_of_upserts(type, partitioned) : rows::rows_as_they_came(type, partitioned),
                   .inputs = {in},
                   .type = type});
  Expressions stored = rows::all_columns(kept);
  const Expression passes = stored[width()];
  stored.resize(width());
  return builder.add_calc(remembered, passes, stored, row_type());
}

}  // namespace weir::sql
