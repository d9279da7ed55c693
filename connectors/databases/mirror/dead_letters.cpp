#include <weir/connectors/dead_letters.hpp>

#include <algorithm>

#include <weir/base/hash.hpp>
#include <weir/base/text.hpp>
#include <weir/connectors/letter_fields.hpp>

namespace weir::databases {
namespace {

constexpr const char* kDeadLetterTable = " weir_mirror_dead_letters ";

/// Any text as a literal that every target stores.
std::string storable_literal(const TargetDialect& dialect, std::string_view text) {
  std::string literal;
  dialect.append_literal(literal, {"", "text", {.kind = TypeKind::String}}, storable_text(std::string(text)));
  return literal;
}

enum class RefusedCopy : std::uint8_t { Missing, Surplus };

/// A keyless letter does not match the rows of a later version, because a dropped partition may have taken its row from the source.
std::string stored_letter_id(const SourceTable& table, std::string_view row, RefusedCopy copy) {
  const std::uint64_t id = dead_letter_id(table, row);
  if (!table.definition.key.empty()) return std::to_string(id);
  return std::to_string(hash_join(hash_join(id, table.version), static_cast<std::uint64_t>(copy)) >> 1U);
}

}  // namespace

std::map<SchemaVersion, std::uint64_t> DeadLetters::count() {
  std::map<SchemaVersion, std::uint64_t> counts;
  if (!database_.has(OptionalTable::DeadLetters)) return counts;
  for (const auto& row : database_.run(std::string("SELECT source_table, SUM(copies) FROM") + kDeadLetterTable +
                                       "WHERE mirror = " + std::to_string(mirror_) + " GROUP BY source_table"))
    counts[std::stoull(row[0].value())] = std::stoull(row[1].value());
  return counts;
}

void DeadLetters::add(const SourceTable& table, const RowChange& change, const std::string& error) {
  const std::string_view row = change.after.empty() ? change.before : change.after;
  const std::string id = stored_letter_id(table, row, change.after.empty() ? RefusedCopy::Surplus : RefusedCopy::Missing);
  database_.create(OptionalTable::DeadLetters);
  resolve(table, change);
  const bool has_key = !table.definition.key.empty();
  if (has_key) resolved_.push_back(id);
  flush();
  if (!has_key && !database_.run(std::string("SELECT 1 FROM") + kDeadLetterTable + "WHERE id = " + id).empty()) {
    database_.run(std::string("UPDATE") + kDeadLetterTable + "SET copies = copies + 1 WHERE id = " + id);
    return;
  }
  std::string values = id + ", " + std::to_string(mirror_) + ", " + std::to_string(table.id);
  for (const std::string& text :
       {table.definition.id(), std::string(dead_letter_action(change.action)), dead_letter_json(table.definition, row), error})
    values += ", " + storable_literal(database_.dialect(), text);
  database_.run(std::string("INSERT INTO") + kDeadLetterTable + "VALUES (" + values + ", CURRENT_TIMESTAMP, 1)");
}

bool DeadLetters::remove_copy(const SourceTable& table, std::string_view row) {
  const std::string id = stored_letter_id(table, row, RefusedCopy::Missing);
  if (database_.run(std::string("SELECT 1 FROM") + kDeadLetterTable + "WHERE id = " + id).empty()) return false;
  resolved_.push_back(id);
  flush();
  return true;
}

/// An update that lacks values does not create a row that the target has rejected. Only a repair deletes a surplus keyless row.
void DeadLetters::resolve(const SourceTable& table, const RowChange& change) {
  if (std::ranges::any_of(unpack(change.after), &PackedValue::is_absent)) return;
  const bool has_key = !table.definition.key.empty();
  if (!change.before.empty() && (has_key || (change.action == DatabaseAction::Delete && change.skips_cascades)))
    resolved_.push_back(stored_letter_id(table, change.before, RefusedCopy::Surplus));
  if (!change.after.empty() && (has_key || is_keyless_repair(change)))
    resolved_.push_back(stored_letter_id(table, change.after, RefusedCopy::Missing));
}

void DeadLetters::flush() {
  constexpr std::size_t kIdsPerStatement = 1000;
  for (auto next = resolved_.begin(); next != resolved_.end();) {
    const auto end = next + std::min<std::ptrdiff_t>(kIdsPerStatement, resolved_.end() - next);
    std::string statements;
    for (const auto& row :
         database_.run(std::string("SELECT id, copies FROM") + kDeadLetterTable + "WHERE id IN (" + joined({next, end}, ",") + ")")) {
      const std::int64_t left = std::stoll(row[1].value()) - std::count(next, end, row[0].value());
      if (left > 0) statements.append("UPDATE").append(kDeadLetterTable).append("SET copies = ").append(std::to_string(left));
      else statements.append("DELETE FROM").append(kDeadLetterTable);
      statements.append(" WHERE id = ").append(row[0].value()) += ';';
    }
    if (!statements.empty()) database_.run(statements);
    next = end;
  }
  resolved_.clear();
}

void DeadLetters::remove_all(SchemaVersion table) {
  database_.run(std::string("DELETE FROM") + kDeadLetterTable + "WHERE source_table = " + std::to_string(table));
}

}  // namespace weir::databases
