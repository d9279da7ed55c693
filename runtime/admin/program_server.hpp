// The HTTP port of a job in this process. It answers as a cluster does that has one job, number 1.
#pragma once

#include <weir/admin/program_jobs.hpp>
#include <weir/node/embedded_run.hpp>

namespace weir {

class HttpServer;

class ProgramServer {
 public:
  /// Listens at `options.admin`, or else at `options.dashboard`. Borrows the other arguments; `queries` may be null. Throws Failure.
  ProgramServer(EmbeddedJob& job, ProgramJobs& jobs, const RunOptions& options, QueryService* queries);
  ~ProgramServer();
  ProgramServer(const ProgramServer&) = delete;
  ProgramServer& operator=(const ProgramServer&) = delete;

  const Address& address() const { return address_; }

 private:
  Address address_;
  std::unique_ptr<HttpServer> server_;
};

/// The options of a run, as its admin actor records them.
JobPlan plan_of(const RunOptions& options);

}  // namespace weir
