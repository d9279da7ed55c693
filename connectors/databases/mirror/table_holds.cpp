#include <weir/connectors/table_holds.hpp>

#include <weir/base/mapped.hpp>
#include <weir/base/text.hpp>
#include <weir/encoding/base64.hpp>

namespace weir::databases {
namespace {

constexpr std::size_t kBacklogPartBytes = 512 << 10;  // far below MySQL's max_allowed_packet
constexpr const char* kBacklog = " weir_mirror_backlog ";

std::string base64_literal(std::string_view bytes) {
  std::string literal = "'";
  append_base64(literal, bytes);
  return literal + "'";
}

std::string backlog_of(const std::set<SchemaVersion>& tables) {
  const auto ids = mapped(tables, [](SchemaVersion table) { return std::to_string(table); });
  return std::string(" FROM") + kBacklog + "WHERE place > 0 AND source_table IN (" + joined(ids, ", ") + ")";
}

}  // namespace

TableHolds Backlog::read_holds() {
  TableHolds holds;
  if (!database_.has(OptionalTable::Backlog)) return holds;
  for (const auto& found : database_.run(std::string("SELECT source_table, content, mirror FROM") + kBacklog + "WHERE place = 0")) {
    const std::string bytes = bytes_from_base64(found[1].value()).value_or("");
    std::string_view row = bytes;
    TableHold& hold = holds[std::stoull(found[0].value())] = {static_cast<TableHold::Cause>(take_number(row)),
                                                              std::string(take_value(row).text), std::string(take_value(row).text),
                                                              std::string(take_value(row).text), std::stoull(found[2].value())};
    while (!row.empty()) {
      if (const PackedValue name = take_value(row); name.is_present()) hold.names.emplace(name.text);
      else hold.parents.emplace(take_value(row).text);
    }
  }
  return holds;
}

void Backlog::write_holds(const TableHolds& before, const TableHolds& after) {
  const auto deletion = [](SchemaVersion table) {
    return std::string("DELETE FROM") + kBacklog + "WHERE source_table = " + std::to_string(table);
  };
  for (const auto& [table, hold] : before) {
    if (!after.contains(table)) database_.run(deletion(table));
  }
  for (const auto& [table, hold] : after) {
    if (const auto old = before.find(table); old != before.end() && old->second == hold) continue;
    std::string row;
    pack_number(row, static_cast<std::uint64_t>(hold.cause));
    for (const std::string& text : {hold.reason, hold.name, hold.database}) pack_text(row, text);
    for (const std::string& name : hold.names) pack_text(row, name);
    for (const std::string& parent : hold.parents) {
      pack_null(row);
      pack_text(row, parent);
    }
    database_.create(OptionalTable::Backlog);
    database_.run(deletion(table) + " AND place = 0; INSERT INTO" + kBacklog + "VALUES (0, " + std::to_string(table) + ", " +
                  std::to_string(hold.mirror) + ", 0, 0, " + base64_literal(row) + ")");
  }
}

std::map<SchemaVersion, std::uint64_t> Backlog::bytes_by_table() {
  std::map<SchemaVersion, std::uint64_t> bytes;
  for (const auto& row : database_.run(std::string("SELECT source_table, SUM(bytes) FROM") + kBacklog + "GROUP BY source_table"))
    bytes[std::stoull(row[0].value())] = std::stoull(row[1].value());
  return bytes;
}

void Backlog::append(SchemaVersion table, std::string_view change) {
  if (table != table_ || unwritten_.size() >= kBacklogPartBytes) {
    for (std::size_t at = 0; at < unwritten_.size(); at += kBacklogPartBytes)
      insert(std::string_view(unwritten_).substr(at, kBacklogPartBytes));
    unwritten_.clear();
  }
  table_ = table;
  unwritten_ += change;
}

void Backlog::insert(std::string_view part) {
  if (commit_ == 0) {
    database_.create(OptionalTable::Backlog);
    place_ = std::stoll(database_.run(std::string("SELECT MAX(place) FROM") + kBacklog).at(0).at(0).value_or("0"));
    commit_ = place_ + 1;
  }
  values_ += (values_.empty() ? "(" : ", (") + std::to_string(++place_) + ", " + std::to_string(table_) + ", 0, " +
             std::to_string(commit_) + ", " + std::to_string(part.size()) + ", " + base64_literal(part) + ")";
  if (values_.size() >= kBacklogPartBytes) database_.run(std::string("INSERT INTO") + kBacklog + "VALUES " + std::exchange(values_, {}));
}

void Backlog::flush() {
  append(0, {});
  if (!values_.empty()) database_.run(std::string("INSERT INTO") + kBacklog + "VALUES " + std::exchange(values_, {}));
}

void Backlog::discard() {
  unwritten_.clear();
  values_.clear();
  commit_ = 0;
}

std::pair<std::int64_t, bool> Backlog::oldest_transactions(const std::set<SchemaVersion>& tables, std::uint64_t bytes) {
  std::int64_t last = 0;
  std::uint64_t sum = 0;
  for (const auto& row : database_.run("SELECT commit_number, SUM(bytes)" + backlog_of(tables) + " GROUP BY 1 ORDER BY 1")) {
    if (sum >= bytes) return {last, true};
    last = std::stoll(row[0].value());
    sum += std::stoull(row[1].value());
  }
  return {last, false};
}

/// Only a part with the full size can end inside a change.
void Backlog::read(const std::set<SchemaVersion>& tables, std::int64_t last_commit, const TakeChanges& take) {
  constexpr std::uint64_t kFetchedBytes = 4 << 20;
  const std::string parts = backlog_of(tables) + " AND commit_number <= " + std::to_string(last_commit);
  const TargetDatabase::Rows sizes = database_.run("SELECT place, bytes" + parts + " ORDER BY place");
  std::string first;
  std::uint64_t bytes = 0;
  for (const auto& size : sizes) {
    if (first.empty()) first = size[0].value();
    const std::uint64_t part_bytes = std::stoull(size[1].value());
    bytes += part_bytes;
    if (&size != &sizes.back() && (bytes < kFetchedBytes || part_bytes == kBacklogPartBytes)) continue;
    std::string changes;
    for (const auto& part : database_.run("SELECT content" + parts + " AND place BETWEEN " + std::exchange(first, {}) + " AND " + *size[0] +
                                          " ORDER BY place"))
      changes += bytes_from_base64(part[0].value()).value_or("");
    take(changes);
    bytes = 0;
  }
}

void Backlog::remove(const std::set<SchemaVersion>& tables, std::int64_t last_commit) {
  database_.run("DELETE" + backlog_of(tables) + " AND commit_number <= " + std::to_string(last_commit));
}

}  // namespace weir::databases
