#include <weir/lake/change_stager.hpp>

#include <algorithm>

#include <weir/connectors/staged_fields.hpp>
#include <weir/encoding/utf8.hpp>

namespace weir::lake {

void ChangeStager::operator()(std::string& rows, const void* record) {
  const auto& [table, row, event] = *static_cast<const databases::MirroredChange*>(record);
  stage_number(rows, writer_);
  stage_number(rows, ++number_);
  stage_number(rows, static_cast<std::int64_t>(event != nullptr ? event->action : row->action));
  if (event != nullptr) {
    tables_.erase(table.id);
    return stage_field(rows, event->packed());
  }
  if (row->is_row()) {
    const StagedTable& staged = staged_table(table);
    check_row(table.definition, staged, row->before.view());
    check_row(table.definition, staged, row->after.view());
    stage_number(rows, row->skips_cascades ? 1 : 0);
    stage_number(rows, static_cast<std::int64_t>(table.version));
    stage_field(rows, staged.name);
  } else {
    stage_field(rows, row->table.view());
  }
  stage_field(rows, row->before.view());
  stage_field(rows, row->after.view());
}

/// With the policy Null, the publisher replaces the values outside the key.
const ChangeStager::StagedTable& ChangeStager::staged_table(const databases::SourceTable& table) {
  StagedTable& staged = tables_[table.id];
  if (staged.version == table.version) return staged;
  const databases::TableDefinition& source = table.definition;
  staged = {table.version, mirrored_name(source), {}};
  const TableField schema = mirrored_table(source).schema;
  for (std::uint32_t column = 0; column < schema.children.size(); ++column) {
    using enum ParquetType;
    const ParquetType type = schema.children[column].type;
    const bool is_replaced = invalid_values_ == InvalidValues::Null && std::ranges::count(source.key, column) == 0;
    if (!is_replaced && (type == Text || type == Decimal || type == Date || type == Timestamp))
      staged.checked.emplace_back(column, schema.children[column]);
  }
  return staged;
}

void ChangeStager::check_row(const databases::TableDefinition& source, const StagedTable& table, std::string_view row) {
  if (row.empty()) return;
  for (std::uint32_t next = 0; const auto& [column, field] : table.checked) {
    for (; next < column; ++next) databases::take_value(row);
    ++next;
    const databases::PackedValue value = databases::take_value(row);
    if (!value.is_present()) continue;
    if (field.type == ParquetType::Text ? !is_utf8(value.text) : !mirrored_value(value.text, source.columns[column].type, field))
      throw PermanentFailure(unstorable_value(source, field, value.text));
  }
}

}  // namespace weir::lake
