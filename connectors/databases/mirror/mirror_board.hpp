// What the task of a mirror's sink and the thread that writes to its target tell each other about its tables. Any thread.
#pragma once

#include <atomic>
#include <mutex>

#include <weir/connectors/source_schema.hpp>
#include <weir/dataflow/mirror_records.hpp>

namespace weir::databases {

inline constexpr const char* kKeepsTruncatedRows = "it keeps rows that the source has truncated";

class MirrorBoard {
 public:
  /// When the sink should be told to retry the tables that are held, to count its dead letters, and to drop expired tables.
  enum class Retry : std::uint8_t { Never, Periodically, AtOnce };

  struct Tables {
    /// Those that do not simply follow their sources, by SourceTable::id. Without a backlog, a table may be another mirror's.
    /// See task_keeper.hpp for targets other than databases.
    std::map<SchemaVersion, api::MirrorTableInfo> tables = {};
    Retry retry = Retry::Never;
  };

  /// Tells this mirror's records in the target from those of others: the ID of its first table. The task sets it before it stages a change.
  SchemaVersion mirror() const { return mirror_; }
  void set_mirror(SchemaVersion mirror) { mirror_ = mirror; }

  void show(Tables tables) {
    const std::scoped_lock lock(mutex_);
    tables_ = std::move(tables);
  }
  Tables tables() const {
    const std::scoped_lock lock(mutex_);
    return tables_;
  }

 private:
  std::atomic<SchemaVersion> mirror_ = 0;
  mutable std::mutex mutex_;
  Tables tables_;
};

}  // namespace weir::databases
