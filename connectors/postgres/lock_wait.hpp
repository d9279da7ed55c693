// A statement may have to wait for the open transaction of somebody else, for hours. From outside that looks like a job with nothing to do:
//
//   orders: warning: PostgreSQL at db:5432 cannot begin before the open transaction of process 812 (user 'ann', application 'psql') has
//   ended; waiting for it, nothing is lost
//
// One thread at a time, which need not be the task's. Must not be used after its operator is gone.
#pragma once

#include <weir/dataflow/operator.hpp>
#include <weir/postgres/connection.hpp>

namespace weir::postgres {

class LockWait {
 public:
  LockWait(Server server, OperatorContext& context) : server_(std::move(server)), source_(context.name()), metrics_(context.metrics()) {}

  /// Runs one statement. While it waits, a second connection finds out for whom.
  std::vector<Tuple> run(Connection& connection, const std::string& sql, const StopSignal& stop) const;

 private:
  std::string blockers_of(const Connection& waiting, const StopSignal& stop) const;

  Server server_;
  std::string source_;
  OperatorMetrics* metrics_;
};

}  // namespace weir::postgres
