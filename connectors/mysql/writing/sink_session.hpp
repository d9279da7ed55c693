// The connection and the transactions that all sinks of a commit group share; see connectors/database_session.hpp.
#pragma once

#include <weir/mysql/session_fence.hpp>
#include <weir/mysql/spill_table.hpp>

namespace weir::mysql {

class SinkSession final : public DatabaseSession {
 public:
  /// The spill table is in `database`. The signal must outlive this.
  SinkSession(MySqlServer server, const std::string& database, const StopSignal& stop);
  /// Also takes the locks of older attempts; see session_fence.hpp.
  SinkSession(MySqlServer server, const std::string& database, const PublisherContext& context);

  Connection& connection() { return connection_; }
  /// The session's offset from UTC in the current transaction.
  Duration offset() const { return offset_; }
  /// Borrows the publisher for transact(). Foreign keys are not checked for tables of the session that refer to each other, because each
  /// table is written as a whole and no order of the tables suits both inserts and deletes.
  void add(Publisher& publisher, const TablePath& table);

  /// Repeats a transaction that the server rolls back because of a deadlock.
  void transact(const std::function<void(Publisher&)>& write) override;
  bool spill(const LaneRange& range, std::string_view rows) override { return spilled_.spill(range, rows); }
  std::optional<std::string> read_spilled(const LaneRange& range) override { return spilled_.read(range); }
  void drop_spilled(const LaneRange& range) override { spilled_.drop(range); }

 private:
  struct Member {
    Publisher* publisher;
    TablePath table;
    std::vector<TablePath> parents = {};
  };

  bool is_linked(const Member& member) const;
  bool is_busy() const;

  const MySqlServer server_;
  const StopSignal& stop_;
  Connection connection_;
  SpillTable spilled_;
  std::string id_;                  // of the connection
  std::string foreign_key_checks_;  // as configured
  Duration offset_{0};
  std::vector<Member> members_;
};

}  // namespace weir::mysql
