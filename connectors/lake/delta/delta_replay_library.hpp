// Reconstructs a version of a Delta table from a log checkpoint and the commits after it. Calls block, and throw MissingFile if the log no
// longer has the version. One thread at a time.
#pragma once

#include <weir/lake/delta_library.hpp>
#include <weir/lake/delta_listing.hpp>

namespace weir::lake::delta {

// delta_replay.cpp

void read_commit(TableFolder& folder, std::int64_t version, const ActionVisitor& visit);
std::int64_t in_commit_timestamp(TableFolder& folder, std::int64_t version);
TableState read_state(TableFolder& folder, std::int64_t version);

/// The newest `add` or `remove` action of each logical file in the commits after a checkpoint.
class FileChanges {
 public:
  FileChanges(TableFolder& folder, std::int64_t checkpoint, std::int64_t version);

  bool touches(const std::string& path) const { return files_.contains(path); }
  /// Whether an action of the checkpoint no longer holds.
  bool supersedes(const std::string& kind, const Json& body) const;
  void visit(const ActionVisitor& visitor) &&;

 private:
  struct Actions {
    std::optional<Json> add;
    std::map<std::string, Json> removes;  // by vector_id()
  };
  std::map<std::string, Actions> files_;  // by path
};

/// Visits the `add` actions of a version. If a concurrent cleanup interrupts it, it calls `restart` and visits them all again.
void read_live_files(TableFolder& folder, std::int64_t version, const std::function<void(Json& add)>& visit,
                     const std::function<void()>& restart);

/// Follows the newest version, reading only the new commits.
class LogTail {
 public:
  explicit LogTail(TableFolder& folder) : folder_(folder) {}

  /// If the table was replaced, the state is that of the new one. Its version is kNoVersion if there is no table.
  void refresh();
  /// Makes the next refresh() start from a listing.
  void invalidate() { signature_.reset(); }
  const TableState& state() const { return state_; }

 private:
  void load();
  void advance();

  TableFolder& folder_;
  TableState state_;
  std::optional<std::string> signature_;  // the first bytes of the newest commit, which distinguish this log from a replacement
};

// delta_checkpoint.cpp

struct CheckpointHead {
  TableState table;
  std::vector<std::string> sidecars = {};
};
CheckpointHead read_checkpoint_head(TableFolder& folder, const LogCheckpoint& checkpoint);
/// The statistics of the actions are JSON text, however the checkpoint stores them.
void read_checkpoint_adds(TableFolder& folder, const LogCheckpoint& checkpoint, const ActionVisitor& visit);
/// Writes a classic checkpoint of a committed version, and the hint.
void write_checkpoint(TableFolder& folder, const TableState& table);

// delta_action_columns.cpp: actions as the rows of a Parquet file.

/// Has a column for each of these kinds of action, in this order.
ParquetField action_columns(std::initializer_list<std::string_view> kinds);
/// Values other than booleans and integers become strings, as value_text() writes them.
Json json_at(const ParquetColumn& column, const ParquetField& field, std::size_t row);
/// The inverse. It parses a string as any primitive type, and adds NULL if that fails.
void append_json(ParquetColumn& column, const ParquetField& field, const Json& value);

}  // namespace weir::lake::delta
