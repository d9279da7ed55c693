#include <weir/sql/partitions.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/text.hpp>

namespace weir::sql {
namespace {

std::string packed_form_of(const rows::DataType& type) {
  if (type.is_integer()) return "integer";
  if (type.is_real()) return "real";
  if (type.is_text()) return "text";
  if (type.id == rows::TypeId::Decimal) return "decimal of scale " + std::to_string(type.scale);
  if (type.is_timestamp()) return type.storage() == rows::Storage::Int64 ? "milliseconds" : "nanoseconds";
  if (!type.is_nested()) return rows::to_text(type.or_null());
  const std::string parts = weir::joined(mapped(type.fields, [&](const rows::Field& field) { return packed_form_of(field.type); }), ", ");
  return (type.id == rows::TypeId::Row ? "row of " : "list of ") + parts;
}

}  // namespace

Partitions Partitions::of(const Relation& input, const ColumnList& keys, const std::vector<syntax::SortKey>& sort_keys,
                          const ColumnList& columns) {
  Partitions made;
  for (const std::uint32_t key : keys) {
    if (std::ranges::find(made.keys, key) == made.keys.end()) made.keys.push_back(key);
  }
  for (std::size_t index = 0; index < sort_keys.size() && !made.by_arrival; ++index) {
    const syntax::SortKey& key = sort_keys[index];
    const Attribute& column = input.columns()[columns[index]];
    if (column.type.id == rows::TypeId::Map || column.type.id == rows::TypeId::Multiset) {
      throw SqlError(key.value.location, "rows cannot be sorted by a " + rows::to_text(column.type));
    }
    made.by_arrival = column.time == TimeKind::Processing;
    if (made.by_arrival && key.descending) made.order.ties = rows::RowOrder::Ties::LaterFirst;
    const bool nulls_last = key.nulls == syntax::SortKey::Nulls::Unspecified ? key.descending : key.nulls == syntax::SortKey::Nulls::Last;
    if (!made.by_arrival) made.order.columns.push_back({columns[index], key.descending, nulls_last});
  }
  return made;
}

std::optional<std::uint32_t> Partitions::time_column(const Relation& input) const {
  if (order.columns.empty()) return std::nullopt;
  const std::uint32_t first = order.columns.front().column;
  const Attribute& column = input.columns()[first];
  return column.time == TimeKind::Event && column.type.storage() == rows::Storage::Int64 ? std::optional(first) : std::nullopt;
}

bool Partitions::ascends_in_time(const Relation& input) const {
  if (order.columns.empty()) return by_arrival && order.ties == rows::RowOrder::Ties::EarlierFirst;
  return time_column(input) && !order.columns.front().descending;
}

ColumnList Partitions::columns() const {
  ColumnList all = keys;
  for (const rows::SortColumn& sorted : order.columns) all.push_back(sorted.column);
  return all;
}

Partitions Partitions::renumbered(const ColumnList& mapping) const {
  Partitions moved = *this;
  moved.keys = sql::renumbered(keys, mapping);
  for (rows::SortColumn& sorted : moved.order.columns) sorted.column = mapping[sorted.column];
  return moved;
}

bool Partitions::decides(const Expression& condition) const { return std::ranges::includes(as_set(keys), rows::columns_of(condition)); }

std::string Partitions::identity() const {
  std::string text = identity_of(keys) + ";";
  for (const rows::SortColumn& sorted : order.columns) {
    text += std::to_string(sorted.column) + (sorted.descending ? "d" : "a") + (sorted.nulls_last ? "l" : "f");
  }
  return text + (by_arrival ? ";arrival" : ";") + (order.ties == rows::RowOrder::Ties::LaterFirst ? " later" : "");
}

std::string Partitions::text(const Relation& input) const {
  std::string sorted_by;
  const auto add = [&](const std::string& part) { sorted_by += (sorted_by.empty() ? " in order of " : ", ") + part; };
  for (const rows::SortColumn& sorted : order.columns) {
    const char* const nulls = sorted.nulls_last ? " NULLS LAST" : " NULLS FIRST";
    add(input.columns()[sorted.column].origin + (sorted.descending ? " DESC" : "") + (sorted.nulls_last == sorted.descending ? "" : nulls));
  }
  if (by_arrival) add(order.ties == rows::RowOrder::Ties::LaterFirst ? "arrival DESC" : "arrival");
  return (keys.empty() ? "" : " by " + input.text_of(keys)) + sorted_by;
}

std::string Partitions::per_key(const Relation& input) const { return keys.empty() ? "" : " per " + input.text_of(keys); }

std::string Partitions::stored_order(const Relation& input) const {
  std::string stored = order.ties == rows::RowOrder::Ties::LaterFirst ? "; later first" : "; earlier first";
  for (const rows::SortColumn& sorted : order.columns) {
    const bool wide = input.columns()[sorted.column].type.storage() == rows::Storage::Int128;
    stored += "; sorted by " + stored_columns(input, {sorted.column}) + (wide ? " of 16 bytes" : "");
  }
  return stored;
}

PartitionedStep PartitionedStep::of(GraphBuilder& builder, const Relation& relation, const Partitions& partitions) {
  const Relation& from = relation.input();
  RowInput input = grouped_by(builder.stream_of(from), partitions.keys);
  std::string stored = stored_columns(from, first_columns(from.width())) + partitions.stored_order(from);
  rows::Partitioning partitioning{.input = from.row_type(),
                                  .output = relation.row_type(),
                                  .key = {partitions.keys, input.partitioned_by},
                                  .stored_key = stored_columns(from, partitions.keys),
                                  .stored_values = std::move(stored)};
  return {std::move(input), std::move(partitioning)};
}

RowStream PartitionedStep::add(GraphBuilder& builder, const std::string& name, OperatorFactory make) const {
  return builder.add({.name = builder.state_name(name),
                      .make = std::move(make),
                      .inputs = {input},
                      .type = partitioning.output,
                      .partitioned_by = {input.partitioned_by}});
}

std::string stored_columns(const Relation& relation, const ColumnList& columns) {
  std::string text;
  for (const std::uint32_t index : columns) {
    const Attribute& column = relation.columns()[index];
    text += (text.empty() ? "" : ", ") + column.origin + " (" + packed_form_of(column.type) + ")";
  }
  return text.empty() ? "no columns" : text;
}

std::string until_unused_for(const std::optional<Duration>& time_to_live) {
  return time_to_live ? "until its key has not been updated for " + to_text(*time_to_live) : "";
}

}  // namespace weir::sql
