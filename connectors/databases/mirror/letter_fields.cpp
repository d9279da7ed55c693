#include <weir/connectors/letter_fields.hpp>

#include <algorithm>
#include <array>

#include <weir/base/hash.hpp>
#include <weir/base/hex.hpp>
#include <weir/encoding/json_strings.hpp>
#include <weir/encoding/utf8.hpp>

namespace weir::databases {

std::uint64_t dead_letter_id(const SourceTable& table, std::string_view row) {
  const std::vector<PackedValue> values = unpack(row);
  std::string key;
  for (const std::uint32_t column : table.definition.key) pack(key, values.at(column));
  return hash_join(table.id, hash_bytes(key.empty() ? row : key)) >> 1U;
}

const char* dead_letter_action(DatabaseAction action) {
  constexpr std::array kActions{"copy", "insert", "update", "delete"};
  return kActions.at(static_cast<std::size_t>(action));
}

std::string dead_letter_json(const TableDefinition& table, std::string_view row) {
  constexpr std::size_t kLongestValueBytes = 64 << 10;  // so that a row which is too large for the target has a dead letter
  std::string json = "{";
  for (const ColumnDefinition& column : table.columns) {
    const PackedValue value = take_value(row);
    if (value.is_absent()) continue;
    append_json_text(json += json.size() > 1 ? "," : "", column.name);
    json += ':';
    const std::string_view text = value.text.substr(0, kLongestValueBytes);
    if (value.is_null()) json += "null";
    else if (column.type.kind != TypeKind::Binary && is_utf8(value.text)) append_json_text(json, text);
    else append_json_text(json, "\\x" + hex_text(text));
  }
  return json + "}";
}

std::string storable_text(std::string text) {
  if (!is_utf8(text)) std::ranges::replace_if(text, [](char byte) { return (byte & 0x80) != 0; }, '?');
  std::ranges::replace(text, '\0', '?');
  return text;
}

}  // namespace weir::databases
