#include <weir/connectors/dead_letters.hpp>

#include <algorithm>
#include <array>

#include <weir/base/hash.hpp>
#include <weir/base/hex.hpp>
#include <weir/base/text.hpp>
#include <weir/encoding/json_strings.hpp>
#include <weir/encoding/utf8.hpp>

namespace weir::databases {
namespace {

constexpr const char* kDeadLetterTable = " weir_mirror_dead_letters ";

std::string dead_letter_id(const SourceTable& table, std::string_view row) {
  const std::vector<PackedValue> values = unpack(row);
  std::string key;
  for (const std::uint32_t column : table.definition.key) pack(key, values.at(column));
  return std::to_string(hash_join(table.id, hash_bytes(key.empty() ? row : key)) >> 1U);
}

/// A JSON object of texts. Bytes, and text that is not UTF-8, are written as \x and hexadecimal digits.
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

/// Any text as a literal that every target stores.
std::string storable_literal(const TargetDialect& dialect, std::string_view text) {
  std::string storable(text);
  if (!is_utf8(storable)) std::ranges::replace_if(storable, [](char byte) { return byte < 0; }, '?');
  std::ranges::replace(storable, '\0', '?');
  std::string literal;
  dialect.append_literal(literal, {"", "text", {.kind = TypeKind::String}}, storable);
  return literal;
}

}  // namespace

std::map<SchemaVersion, std::uint64_t> DeadLetters::count() {
  std::map<SchemaVersion, std::uint64_t> counts;
  if (!database_.has(OptionalTable::DeadLetters)) return counts;
  for (const auto& row : database_.run(std::string("SELECT source_table, COUNT(*) FROM") + kDeadLetterTable +
                                       "WHERE mirror = " + std::to_string(mirror_) + " GROUP BY source_table"))
    counts[std::stoull(row[0].value())] = std::stoull(row[1].value());
  return counts;
}

void DeadLetters::add(const SourceTable& table, const RowChange& change, const std::string& error) {
  constexpr std::array kActions{"copy", "insert", "update", "delete"};
  const std::string_view row = change.after.empty() ? change.before : change.after;
  const std::string id = dead_letter_id(table, row);
  database_.create(OptionalTable::DeadLetters);
  resolve(table, change);
  resolved_.push_back(id);
  flush();
  std::string values = id + ", " + std::to_string(mirror_) + ", " + std::to_string(table.id);
  for (const std::string& text : {table.definition.id(), std::string(kActions.at(static_cast<std::size_t>(change.action))),
                                  dead_letter_json(table.definition, row), error})
    values += ", " + storable_literal(database_.dialect(), text);
  database_.run(std::string("INSERT INTO") + kDeadLetterTable + "VALUES (" + values + ", CURRENT_TIMESTAMP)");
}

/// An update that lacks values does not create a row that the target has rejected.
void DeadLetters::resolve(const SourceTable& table, const RowChange& change) {
  if (std::ranges::any_of(unpack(change.after), &PackedValue::is_absent)) return;
  if (!change.before.empty()) resolved_.push_back(dead_letter_id(table, change.before));
  if (!change.after.empty() && !table.definition.key.empty()) resolved_.push_back(dead_letter_id(table, change.after));
}

void DeadLetters::flush() {
  constexpr std::size_t kIdsPerStatement = 1000;
  for (auto next = resolved_.begin(); next != resolved_.end();) {
    const auto end = next + std::min<std::ptrdiff_t>(kIdsPerStatement, resolved_.end() - next);
    database_.run(std::string("DELETE FROM") + kDeadLetterTable + "WHERE id IN (" + joined({next, end}, ",") + ")");
    next = end;
  }
  resolved_.clear();
}

void DeadLetters::remove_all(SchemaVersion table) {
  database_.run(std::string("DELETE FROM") + kDeadLetterTable + "WHERE source_table = " + std::to_string(table));
}

}  // namespace weir::databases
