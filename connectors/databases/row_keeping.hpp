// A change log does not list the rows that a TRUNCATE, a cascade or a table swap removes. To retract them, the task of a SQL source keeps
// the rows that it has emitted (connectors/rows/databases/kept_rows.hpp). The thread that reads the log decides which tables are kept, so
// that the decision has a place among the changes.
#pragma once

#include <atomic>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

namespace weir::databases {

enum class RowKeeping : std::uint8_t { Never, IfSmall, Always };

/// The memory for all tables of a source that are kept only if they are small. It holds several hundred thousand rows.
inline constexpr std::size_t kKeptRowsBytes = 64 << 20;

/// A table of the server, as one SQL table reads it.
struct KeptTableName {
  std::string scan;
  std::string table;

  friend auto operator<=>(const KeptTableName&, const KeptTableName&) = default;
};

/// The task's request to stop keeping a table. It repeats the request until the thread has answered. Thread-safe.
class KeepingOverflow {
 public:
  void report(KeptTableName table) {
    const std::scoped_lock lock(mutex_);
    table_ = std::move(table);
    is_reported_ = true;
  }

  std::optional<KeptTableName> take() {
    if (!is_reported_) return std::nullopt;
    const std::scoped_lock lock(mutex_);
    is_reported_ = false;
    return table_;
  }

 private:
  std::mutex mutex_;
  KeptTableName table_;
  std::atomic<bool> is_reported_ = false;
};

/// The warning for a table that is no longer kept.
inline std::string no_longer_kept(const std::string& table, const std::string& reason) {
  return "table '" + table + "' " + reason +
         ", so the job keeps no copy of its rows, and cannot follow changes that the log does not list, " +
         "such as TRUNCATE; rebuild the results with 'scan.unlogged-changes' = 'follow' to keep one, or accept this with 'warn'";
}

}  // namespace weir::databases
