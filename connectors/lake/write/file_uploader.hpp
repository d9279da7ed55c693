// Stores the files of one task. A local file is written at once. Others are uploaded in order by a thread, and are part of every checkpoint
// until then, so that no barrier waits for the store. Call it on the task's thread; calls rethrow the other thread's failure.
#pragma once

#include <deque>

#include <weir/connectors/server_thread.hpp>
#include <weir/lake/sink_options.hpp>

namespace weir::lake {

/// Paths and contents. It is one entry of state, so that the files stay in order.
using UnsentFiles = std::vector<std::pair<std::string, std::string>>;

class FileUploader {
 public:
  FileUploader(SinkOptions options, OperatorContext& context);

  /// For the caller's use until start(), which needs a log that has found the table.
  TableLog& log() { return *log_; }
  /// `directory` is that of the FileLayout.
  void start(const std::string& directory, const std::vector<UnsentFiles>& restored);

  void store(const std::string& path, const std::string& bytes);
  std::size_t unsent_bytes() const;
  std::vector<UnsentFiles> snapshot(CheckpointId checkpoint);
  /// Whether the store has all files that the checkpoint covers.
  bool has_stored(CheckpointId checkpoint) const;

 private:
  struct Upload {
    std::string path;
    std::string bytes;
    CheckpointId checkpoint = std::numeric_limits<CheckpointId>::max();  // the first that covers it
  };

  void serve();

  const SinkOptions options_;
  std::unique_ptr<TableLog> log_;
  bool is_local_ = false;
  std::deque<Upload> unsent_;  // only the thread removes a file, so the thread reads it without the lock
  std::size_t unsent_bytes_ = 0;
  ServerThread thread_;
};

}  // namespace weir::lake
