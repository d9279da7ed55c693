// Keeps the cluster's record up to date in the node's checkpoint directory or, if there is none, in the directory of each job. Part of the
// ClusterBackup.
#pragma once

#include <weir/actors/record_writer.hpp>

namespace weir::backup {

class ClusterRecords {
 public:
  /// What one directory has.
  struct Written {
    std::uint64_t version = 0;
    std::map<JobId, std::string> jobs = {};  // with their directories
    std::set<std::string> code = {};
    std::optional<StorageError> error = {};  // of the last try
  };

  /// `done` is called after each operation.
  ClusterRecords(const BackupContext& context, std::function<void()> done) : context_(context), done_(std::move(done)) {}

  /// Call it when the jobs or the entries have changed. Returns the first version that will have the change.
  std::uint64_t invalidate() { return ++version_; }
  /// Starts the operations that are due.
  void pursue(const NeededCode& code);

  const Written& in(const std::string& url) const;
  /// Absent if there is no directory.
  std::optional<bool> is_failing() const;

 private:
  struct Directory {
    std::unique_ptr<RecordWriter> writer;
    Written written;
    bool is_busy = false;
    ProcessingTime next_try;  // a retry, or the next heartbeat
    ProcessingTime next_rewrite;
  };

  std::map<std::string, StorageLocation> wanted_directories() const;
  ClusterRecord record_for(const std::string& url) const;
  void start(const std::string& url, Directory& directory);
  void finish(const std::string& url, Written written);

  const BackupContext& context_;
  const std::function<void()> done_;
  std::uint64_t version_ = 1;
  NeededCode code_;
  std::map<std::string, Directory> directories_;
};

}  // namespace weir::backup
