#include <weir/sql/relation.hpp>

#include <algorithm>
#include <iterator>

#include <weir/base/error_codes.hpp>
#include <weir/base/hash.hpp>
#include <weir/base/hex.hpp>
#include <weir/encoding/utf8.hpp>

namespace weir::sql {
namespace {

constexpr std::size_t kDeepestPlan = 1500;   // in relations; it bounds the recursion of the optimiser and the builder
constexpr std::size_t kMostUniqueKeys = 8;   // joins multiply them
constexpr std::size_t kLongestOrigin = 120;  // bytes; each level of views could double it

void tidy_keys(Properties& properties) {
  std::vector<ColumnList> keys = std::move(properties.unique_keys);
  for (ColumnList& key : keys) {
    key = as_set(std::move(key));
    std::erase_if(key, [&](std::uint32_t column) { return properties.columns[column].constant.has_value(); });
  }
  std::ranges::stable_sort(keys, {}, [](const ColumnList& key) { return key.size(); });
  properties.unique_keys.clear();
  for (ColumnList& key : keys) {
    const bool implied =
        std::ranges::any_of(properties.unique_keys, [&](const ColumnList& less) { return std::ranges::includes(key, less); });
    if (!implied && properties.unique_keys.size() < kMostUniqueKeys) properties.unique_keys.push_back(std::move(key));
  }
}

}  // namespace

Relation::Relation(Relations inputs, Properties properties, const Location& location)
    : inputs_(std::move(inputs)), properties_(std::move(properties)), location_(location) {
  for (const RelationPtr& input : inputs_) depth_ = std::max(depth_, input->depth() + 1);
  if (depth_ > kDeepestPlan) throw SqlError(location, "the query plan is more than " + std::to_string(kDeepestPlan) + " operators deep");
  for (Attribute& column : properties_.columns) {
    column.origin = shortened(column.origin.empty() ? column.name : std::move(column.origin), kLongestOrigin);
  }
  tidy_keys(properties_);
}

rows::Fields Relation::fields() const {
  return mapped(columns(), [](const Attribute& column) { return rows::Field{column.name, column.type}; });
}

rows::RowTypePtr Relation::row_type() const {
  return rows::make_row_type(fields(), properties_.append_only() ? rows::RowType::Signs::None : rows::RowType::Signs::Some);
}

Expression Relation::column(std::uint32_t index) const { return Expression::column(index, columns()[index].type, columns()[index].name); }

Expressions Relation::all_columns() const { return rows::all_columns(fields()); }

void Relation::require_append_only(const std::string& reader, const Location& location) const {
  if (properties_.append_only()) return;
  throw SqlError(location, reader + " needs append-only input, but this input is updating (" + properties_.update_cause + ")",
                 error_codes::kUpdatingInput);
}

std::string Relation::text_of(const ColumnList& columns) const {
  return weir::joined(mapped(columns, [&](std::uint32_t column) { return properties_.columns[column].origin; }), ", ");
}

std::string Relation::text_of(const Expression& expression) const {
  return rows::to_text(rows::rewrite(expression, [&](const Expression& part) -> std::optional<Expression> {
    if (!part.is_column() || part.index() >= width()) return std::nullopt;
    return part.as_column(part.index(), columns()[part.index()].origin);
  }));
}

ColumnList Relation::with_input_columns(ColumnList needed, const ColumnList& wanted) const {
  std::ranges::copy_if(wanted, std::back_inserter(needed), [&](std::uint32_t column) { return column < input().width(); });
  return needed;
}

RelationPtr with_inputs(const Relation& relation, const Relations& inputs) {
  if (inputs == relation.inputs()) return relation.shared_from_this();
  std::vector<Rebuilt> unmoved;
  for (const RelationPtr& input : inputs) unmoved.push_back({input, first_columns(input->width())});
  const ColumnList all = first_columns(relation.width());
  Rebuilt made = relation.rebuilt(all, unmoved);
  WEIR_CHECK(made.mapping == all && made.relation->width() == all.size(),
             "a relation changed its column order when it was rebuilt:", relation.describe().text);
  return std::move(made.relation);
}

ColumnList mapping_with_added(const Rebuilt& input, std::size_t added) {
  ColumnList mapping = input.mapping;
  for (std::size_t index = 0; index < added; ++index) mapping.push_back(static_cast<std::uint32_t>(input.relation->width() + index));
  return mapping;
}

std::string shortened(std::string text, std::size_t most) {
  constexpr std::size_t kHashDigits = 8;
  if (text.size() <= most) return text;
  std::uint64_t hash = hash_bytes(text);
  text.resize(truncated_utf8(text, most - kHashDigits - 3).size());
  text += "...";
  for (std::size_t digit = 0; digit < kHashDigits; ++digit, hash >>= 4U) text += kHexDigits[hash & 15U];
  return text;
}

std::string identity_of(const ColumnList& columns) {
  return weir::joined(mapped(columns, [&](std::uint32_t column) { return std::to_string(column); }), ",");
}

}  // namespace weir::sql
