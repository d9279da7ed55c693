// Every checkpoint adds small files to a table. A Compactor merges those of one sink on its own thread. It is an independent writer that
// keeps no state outside the table, so checkpoints never wait for it. Its failures are warnings. Thread-safe.
#pragma once

#include <condition_variable>
#include <mutex>
#include <thread>

#include <weir/lake/table_log.hpp>
#include <weir/lake/table_scan.hpp>

namespace weir::lake {

struct CompactionOptions {
  std::uint64_t file_bytes = 0;  // the target size; 0: that of the sink's files
  std::size_t min_files = 8;     // that are merged at once, unless fewer reach the target size; at least 2
};

struct CompactedTable {
  LakeFormat format = LakeFormat::Delta;
  std::string name;  // for messages
  TableOpener open_log;
  std::function<std::unique_ptr<TableScan>(const StopSignal&)> open_scan;
  std::string file_prefix;     // begins the names of the sink's files
  Properties properties = {};  // override those of the table
};

class Compactor {
 public:
  Compactor(CompactedTable table, CompactionOptions options);
  /// Abandons the compaction in progress.
  ~Compactor();
  Compactor(const Compactor&) = delete;
  Compactor& operator=(const Compactor&) = delete;

  /// Reports that the sink has committed this number of files. Does not block.
  void committed(std::size_t files);
  /// For the end of the input. Blocks until all reported files were considered, or until the signal is raised.
  void finish(const StopSignal& stop);

 private:
  void serve();

  const CompactedTable table_;
  const CompactionOptions options_;
  StopSignal stop_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::size_t new_files_ = 0;  // since the last round began
  bool is_running_ = false;
  bool is_finishing_ = false;
  bool is_stopping_ = false;
  std::thread thread_;
};

}  // namespace weir::lake
