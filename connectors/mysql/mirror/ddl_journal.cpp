#include <weir/mysql/ddl_journal.hpp>

#include <algorithm>
#include <array>

#include <weir/base/parse_whole.hpp>
#include <weir/encoding/base64.hpp>

namespace weir::mysql {
namespace {

struct JournalEntry {
  databases::SchemaVersion table = 0;
  std::string text;
  std::string error = {};

  static JournalEntry parse(const std::string& stored) {
    const std::size_t end = stored.find(" */ ");
    if (!stored.starts_with("/* ") || end == std::string::npos) return {0, stored};
    const std::string_view comment = std::string_view(stored).substr(3, end - 3);
    const std::size_t space = std::min(comment.find(' '), comment.size());
    return {parse_whole<databases::SchemaVersion>(comment.substr(0, space)).value_or(0), stored.substr(end + 4),
            bytes_from_base64(comment.substr(std::min(space + 1, comment.size()))).value_or("")};
  }

  std::string literal() const {
    std::string stored = "/* " + std::to_string(table);
    if (!error.empty()) append_base64(stored += ' ', error);
    return quote_text(stored + " */ " + text);
  }
};

}  // namespace

DdlJournal::DdlJournal(Connection& server) : server_(server) {
  server.run(
      "CREATE TABLE IF NOT EXISTS weir_mirror_ddl (step int PRIMARY KEY, started bool NOT NULL, statement longtext NOT NULL) "
      "ENGINE = InnoDB CHARACTER SET utf8mb4");
}

void DdlJournal::add(const std::vector<databases::TableStatement>& statements) {
  std::uint64_t step = std::stoull(server_.value("SELECT MAX(step) FROM weir_mirror_ddl").value_or("0"));
  for (const auto& [table, text] : statements)
    server_.run("INSERT INTO weir_mirror_ddl VALUES (" + std::to_string(++step) + ", false, " + JournalEntry{table, text}.literal() + ")");
}

void DdlJournal::discard(databases::SchemaVersion table) {
  server_.run("DELETE FROM weir_mirror_ddl WHERE statement LIKE '/* " + std::to_string(table) + " %'");
  failures_.erase(table);
}

/// A statement that is not DDL is committed together with its removal.
void DdlJournal::complete(const std::set<databases::SchemaVersion>& retried) {
  // The table, column, index or key exists already, or no longer.
  constexpr auto kSignsOfRepetition = std::to_array<unsigned>({1050, 1054, 1060, 1061, 1068, 1091, 1146});
  failures_.clear();
  locked_.clear();
  for (const Tuple& row : server_.run("SELECT step, started, statement FROM weir_mirror_ddl ORDER BY step")) {
    JournalEntry entry = JournalEntry::parse(row[2].value());
    if (!entry.error.empty() && entry.table != 0 && !retried.contains(entry.table)) failures_.try_emplace(entry.table, entry.error);
    if (failures_.contains(entry.table)) continue;
    const std::string where = " WHERE step = " + row[0].value();
    const std::string removal = "DELETE FROM weir_mirror_ddl" + where + "; COMMIT";
    const bool is_ddl = !entry.text.starts_with("INSERT") && !entry.text.starts_with("UPDATE") && !entry.text.starts_with("DELETE");
    if (is_ddl) server_.run("UPDATE weir_mirror_ddl SET started = true" + where);
    const auto record_failure = [&](const std::string& error, const char* started) {
      entry.error = error;
      server_.run(std::string("UPDATE weir_mirror_ddl SET started = ") + started + ", statement = " + entry.literal() + where);
      if (entry.table == 0) throw PermanentFailure(error);
      failures_[entry.table] = error;
    };
    try {
      server_.run("BEGIN; " + entry.text + "; " + removal);
    } catch (const databases::LockTimeout& timeout) {
      if (entry.table == 0) throw;
      server_.run("ROLLBACK");
      record_failure(timeout.what(), row[1] != "0" ? "true" : "false");  // an earlier start may have completed it
      locked_.insert(entry.table);
    } catch (const ServerError& error) {
      server_.run("ROLLBACK");
      if (row[1] != "0" && std::ranges::count(kSignsOfRepetition, error.code()) > 0) {
        server_.run(removal);
        continue;
      }
      record_failure(std::string(error.what()) + "; remove the cause, or correct the statement in the table weir_mirror_ddl: " + entry.text,
                     "false");
    }
  }
}

}  // namespace weir::mysql
