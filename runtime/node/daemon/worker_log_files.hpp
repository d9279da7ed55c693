// Writes the log files of workers on a thread of its own, so that a hung disk does not keep a node from killing workers and reporting it.
//
//   DIR/<job>-<attempt>.log       of the last attempts at each job; a log that grows large is rotated
//   DIR/<job>-<attempt>.log.old   the part before the last rotation
//   DIR/<job>-<attempt>.end       how the worker ended, in one line, unless it was told to without a reason
//
// Write errors are ignored. A resource; one thread.
#pragma once

#include <atomic>
#include <cstdint>
#include <filesystem>
#include <future>
#include <map>
#include <string>

#include <weir/base/descriptor.hpp>
#include <weir/base/serial_thread.hpp>

namespace weir {

class WorkerLogFiles {
 public:
  using Worker = std::pair<std::uint64_t, std::uint64_t>;  // job and attempt

  explicit WorkerLogFiles(std::filesystem::path directory) : directory_(std::move(directory)) {}

  void open(const Worker& worker);
  /// Drops the bytes if the disk hangs and the queue is full.
  void append(const Worker& worker, std::string bytes);
  /// Returns when the files are complete, unless the disk hangs. An empty `how` is not recorded.
  void close(const Worker& worker, const std::string& how);

 private:
  struct Log {
    Descriptor file;
    std::size_t bytes = 0;
  };

  std::filesystem::path path(const Worker& worker, const char* extension) const;
  void reopen(const Worker& worker);
  void remove_old_logs(std::uint64_t job) const;
  /// Returns false if the queue is not written in time, and then immediately until the disk responds again.
  bool flush();

  std::filesystem::path directory_;
  std::map<Worker, Log> logs_;  // of the thread
  std::atomic<std::size_t> queued_bytes_ = 0;
  std::future<void> flushed_;
  SerialThread thread_;
};

}  // namespace weir
