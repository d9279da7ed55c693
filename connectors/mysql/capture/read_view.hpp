// A server logs a transaction before queries can see it. A ReadView makes sure that a query sees all transactions that the capture has read,
// and finds a high mark: an offset in the log after which the query has seen nothing.
#pragma once

#include <weir/mysql/capture_session.hpp>

namespace weir::mysql::cdc {

class ReadView {
 public:
  struct Mark {
    LogOffset high;
    bool is_exact = false;  // the query has also seen everything before it
  };
  enum class Locking : std::uint8_t { Avoid, Use };

  explicit ReadView(CaptureSession& session);

  Connection& connection() { return *connection_; }
  /// Call before a single SELECT, whose high mark is the end of the log afterwards. It takes no lock.
  void await_commits();
  /// Starts a transaction with a consistent snapshot of an InnoDB table. A lock makes the mark exact, and is released at once.
  Mark begin(const TableName& table, Locking locking);
  /// Ends that transaction. `select` must not wait for anything but the server.
  void select_and_commit(const std::function<void()>& select);
  /// Calls `select` for a table whose engine has no snapshots. The lock is the one that the query would take anyway.
  Mark select_unversioned(const TableName& table, Locking locking, const std::function<void()>& select);

 private:
  std::uint64_t count_committing();
  void await_commit_count();
  bool can_see_sessions();
  LogOffset snapshot_offset();
  void wait_until(const std::function<bool()>& condition);
  void lock(Connection& connection, const TableName& table);

  CaptureSession& session_;
  std::unique_ptr<Connection> connection_;
  std::optional<bool> can_see_sessions_;
};

}  // namespace weir::mysql::cdc
