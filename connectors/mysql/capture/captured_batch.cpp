#include <weir/mysql/captured_batch.hpp>

#include <algorithm>

#include <weir/base/mapped.hpp>
#include <weir/base/parse_whole.hpp>

namespace weir::mysql::cdc {

RowShape::RowShape(const Scan& scan, TableName name, const TableSchema& schema, const std::vector<std::string>& order_columns,
                   const std::vector<std::string>& other_columns)
    : scan(&scan), name(std::move(name)) {
  targets = mapped(scan.columns, [&](const std::string& column) { return schema.follow(column); });
  for (const std::string& column : order_columns) {
    if (const auto source = schema.follow(column)) order.push_back(*source);
  }
  const auto key_sources = mapped(schema.key, [&](const std::string& column) { return schema.find(column); });
  const auto others = mapped(other_columns, [&](const std::string& column) { return schema.follow(column); });
  for (std::uint32_t source = 0; source < schema.columns.size(); ++source) {
    const bool is_key = std::ranges::count(key_sources, std::optional(source)) > 0;
    const bool is_needed = is_key || std::ranges::count(targets, std::optional(source)) + std::ranges::count(order, source) > 0 ||
                           std::ranges::count(others, std::optional(source)) > 0;
    const bool is_last_chance = columns.empty() && source + 1 == schema.columns.size();  // an empty text means that there is no row
    if (!scan.is_mirror && !is_needed && !is_last_chance) continue;
    const auto position = static_cast<std::uint32_t>(columns.size());
    std::ranges::replace(targets, std::optional(source), position);
    std::ranges::replace(order, source, position);
    if (is_key) key.push_back(position);
    sources.push_back(source);
    columns.push_back(schema.columns[source]);
  }
}

bool RowShape::changes_key(std::string_view before, std::string_view after) const {
  for (std::uint32_t position = 0, next = 0; next < key.size(); ++position) {
    const bool differs = databases::take_value(before) != databases::take_value(after);
    if (position != key[next]) continue;
    if (differs) return true;
    ++next;
  }
  return false;
}

std::string bytes_of_bits(std::string_view digits) {
  std::string bytes;
  binlog::append_little(bytes, parse_whole<std::uint64_t>(digits, 2).value_or(0), (digits.size() + 7) / 8);
  std::ranges::reverse(bytes);
  return bytes;
}

void unpack_into(std::vector<databases::PackedValue>& values, std::string_view row) {
  values.clear();
  while (!row.empty()) values.push_back(databases::take_value(row));
}

}  // namespace weir::mysql::cdc
