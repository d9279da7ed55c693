// Tracks how much of the log in memory is on disk, and plans the next write. One write is in progress at a time, and covers all changes
// since the last successful one. A slow disk thus gets larger writes, and a failed write needs no special recovery. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include <weir/consensus/log_status.hpp>
#include <weir/consensus/log_storage.hpp>

namespace weir {

class LogWriter {
 public:
  LogWriter() = default;
  LogWriter(const StoredLog& on_disk, Duration retry_delay)
      : retry_ms_(static_cast<std::uint64_t>(retry_delay.count())),
        durable_{on_disk.vote, on_disk.last_index(), on_disk.snapshot_index()} {}

  /// The entries from this index on have changed in memory.
  void changed_from(std::uint64_t index);
  /// Returns the write to perform now, if one is due.
  std::optional<LogWrite> begin(const StoredLog& log, std::uint64_t now_ms);
  void finish(const Result<Saved>& saved, std::uint64_t now_ms);
  void skip_retry_delay() { retry_at_ms_ = 0; }

  const Vote& durable_vote() const { return durable_.vote; }
  std::uint64_t durable_index() const { return durable_.index; }
  bool is_durable(const StoredLog& log) const { return durable_.vote == log.vote && durable_.index == log.last_index(); }
  bool is_writing() const { return pending_.has_value(); }
  /// Why the last write failed; empty if it succeeded.
  const std::string& failure() const { return status_.failure; }
  /// Has only the failure and the sync times.
  LogStatus status(std::uint64_t now_ms) const;

 private:
  struct Position {
    Vote vote;
    std::uint64_t index = 0;  // up to which the disk matches the memory
    std::uint64_t snapshot_index = 0;
  };

  std::uint64_t retry_ms_ = 0;
  Position durable_;
  std::optional<Position> pending_;  // the position after the write in progress
  std::uint64_t begun_ms_ = 0;
  std::uint64_t retry_at_ms_ = 0;
  LogStatus status_;
};

}  // namespace weir
