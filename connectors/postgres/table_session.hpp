// The connection and the transactions that the sinks of a commit group share. It keeps nothing in the server's session, so that it works
// through a pooler in transaction mode.
//
// Foreign keys between the sinks' tables need not be deferrable: referenced tables are written first, and their deletes are applied last.
#pragma once

#include <set>
#include <vector>

#include <weir/postgres/session_fence.hpp>
#include <weir/postgres/spill_table.hpp>

namespace weir::postgres {

/// The statements that begin a transaction of a sink.
std::string begin_writing();

/// A publisher that writes to one table.
class SessionTable : public Publisher {
 public:
  enum class Deletes : std::uint8_t { InOrder, Last };

  virtual const std::string& table() const = 0;
  /// Called before the publish() calls of each transaction.
  virtual void begin(Deletes deletes) = 0;
  /// Applies the deletes that were left for last. Returns false if the transaction must be repeated with Deletes::InOrder.
  virtual bool finish() = 0;
};

class TableSession final : public DatabaseSession {
 public:
  /// `markers` determines the schema of the spill table. The signal must outlive this.
  TableSession(Server address, const std::string& markers, const StopSignal& stop, const SessionOwner& owner = {});

  Connection& connection() { return server_; }
  /// begin_writing(), for a transaction that a later attempt of the job may terminate.
  std::string begin() const { return begin_writing() + label_; }
  /// Borrows the table.
  void add(SessionTable& table) { tables_.push_back(&table); }
  /// Returns a name for a temporary table that this transaction has not used.
  std::string temporary_name() { return "weir_staged_" + std::to_string(++temporary_tables_); }

  void transact(const std::function<void(Publisher&)>& write) override;
  bool spill(const LaneRange& range, std::string_view rows) override { return spilled_.spill(range, rows); }
  std::optional<std::string> read_spilled(const LaneRange& range) override { return spilled_.read(range); }
  void drop_spilled(const LaneRange& range) override { spilled_.drop(range); }

 private:
  struct Step {
    SessionTable* table = nullptr;
    SessionTable::Deletes deletes = SessionTable::Deletes::InOrder;
    std::set<const SessionTable*> needs = {table};  // itself and the tables that it refers to, directly or indirectly
  };

  std::vector<Step> plan_steps();
  bool write_tables(std::vector<Step>& steps, const std::function<void(Publisher&)>& write);
  bool is_at_work() const;

  const Server address_;
  const StopSignal& stop_;
  Connection server_;
  SpillTable spilled_;
  std::string label_;  // see session_fence.hpp
  std::vector<SessionTable*> tables_;
  std::size_t temporary_tables_ = 0;
  std::optional<std::string> transaction_;  // the latest one: the 32 bits of its id that pg_stat_activity has
};

}  // namespace weir::postgres
