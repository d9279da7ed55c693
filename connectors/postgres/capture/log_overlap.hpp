// Detects a server that was restored from a disk snapshot. Such a server keeps its identity and timeline, and its WAL soon regains its
// length with different transactions. Each connection therefore requests the WAL from the last transaction that the job has read of each
// table. Up to the job's position, the WAL must contain that transaction, unless the slot has passed it, and no later one. Pure.
#pragma once

#include <map>

#include <weir/postgres/capture_progress.hpp>

namespace weir::postgres {

class LogOverlap {
 public:
  /// The slot keeps the log from `slot` on.
  LogOverlap(const SlotProgress& progress, Lsn slot);

  /// Where to ask for the log.
  Lsn start() const { return start_; }

  // Each returns how the log differs from the one that was read, if it does.
  /// The server has sent all transactions that commit before this.
  std::optional<std::string> passed(Lsn lsn) const;
  std::optional<std::string> begins(const Transaction& transaction);
  /// `table` is an OID. Tables may be added and removed while the log is read.
  std::optional<std::string> changes(std::uint32_t table, const Transaction& transaction) const;

 private:
  struct Unchanged {
    Lsn from = 0;
    Lsn until = 0;
  };

  Lsn start_ = 0;
  std::multimap<std::uint32_t, Unchanged> unchanged_;  // by table
  std::vector<Transaction> expected_;                  // that have not come yet
};

}  // namespace weir::postgres
