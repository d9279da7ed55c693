#include <weir/postgres/lost_partitions.hpp>

#include <algorithm>
#include <set>

#include <weir/postgres/source_types.hpp>

namespace weir::postgres {
namespace {

using databases::PartitionRows;
using databases::TypeKind;

/// Returns nothing for a value that some target cannot store, such as NULL, infinity or a year BC.
std::optional<std::string> value_of_bound(std::string_view literal, TypeKind kind) {
  constexpr std::size_t kYearDigits = 4;
  if (literal.starts_with('\'')) literal = literal.substr(1, literal.size() - 2);
  if (literal.empty() || literal.find_first_not_of("0123456789-+:. ") != std::string_view::npos) return std::nullopt;
  if (kind != TypeKind::Integer && literal.find('-') != kYearDigits) return std::nullopt;
  return canonical_text(kind, literal);
}

/// bound := "FOR VALUES FROM (" literal ") TO (" literal ")" | "FOR VALUES IN (" literal (", " literal)* ")"
std::optional<PartitionRows> rows_of_bound(std::string_view bound, std::uint32_t column, TypeKind kind) {
  constexpr std::string_view kRange = "FOR VALUES FROM (";
  constexpr std::string_view kList = "FOR VALUES IN (";
  const bool is_range = bound.starts_with(kRange);
  if (!is_range && !bound.starts_with(kList)) return std::nullopt;
  const std::string_view separator = is_range ? ") TO (" : ", ";
  bound.remove_prefix(is_range ? kRange.size() : kList.size());
  bound.remove_suffix(1);
  PartitionRows rows{column};
  for (bool is_first = true; !bound.empty(); is_first = false) {
    const std::string_view literal = bound.substr(0, bound.find(separator));
    bound.remove_prefix(std::min(bound.size(), literal.size() + separator.size()));
    if (is_range && literal == (is_first ? "MINVALUE" : "MAXVALUE")) continue;
    const std::optional<std::string> value = value_of_bound(literal, kind);
    if (!value) return std::nullopt;
    if (is_range) (is_first ? rows.lower : rows.upper) = value;
    else rows.values.push_back(*value);
  }
  return rows;
}

}  // namespace

/// The server is ahead of the log. Whatever has removed a row in between reaches the stream later, and then finds that row deleted.
std::optional<std::vector<PartitionRows>> rows_of_lost_partitions(Connection& server, const CaptureProgress& before,
                                                                  const SourceTable& now) {
  using enum TypeKind;
  const auto is_gone = [&](std::uint32_t partition) { return now.shape.leaf(partition) == nullptr; };
  const std::vector<databases::ColumnDefinition> emitted = databases::unpack_definition(before.definition).columns;
  const auto column = std::ranges::find(emitted, before.shape.partition_column, &databases::ColumnDefinition::id);
  const auto current = std::ranges::find(now.shape.columns, before.shape.partition_column, &ColumnShape::number);
  if (!before.copied || column == emitted.end() || current == now.shape.columns.end() ||
      std::ranges::any_of(before.new_partitions, is_gone))
    return std::nullopt;
  const TypeKind kind = column->type.kind;
  if (kind != Integer && kind != Date && kind != Timestamp && kind != Instant) return std::nullopt;
  std::set<std::string> bounds;
  for (const LeafShape& leaf : before.shape.leaves) {
    if (is_gone(leaf.number)) bounds.insert(leaf.bound);
  }
  std::vector<PartitionRows> lost;
  for (const std::string& bound : bounds) {
    const std::optional<PartitionRows> rows = rows_of_bound(bound, static_cast<std::uint32_t>(column - emitted.begin()), kind);
    if (!rows) return std::nullopt;
    const std::string condition = rows->condition(quote_name(current->name), quote_text);
    if (server.exists("SELECT FROM " + quote_table(now.name()) + " WHERE " + condition + " LIMIT 1")) return std::nullopt;
    lost.push_back(*rows);
  }
  return lost;
}

}  // namespace weir::postgres
