// What a standalone job needs of SQL. Only programs that link runtime/bridge have it.
#pragma once

#include <weir/node/embedded_run.hpp>

namespace weir {

struct ProgramSql {
  /// For a plan with a JobScript. Throws Failure if an edit of the script changes the state that the run restores, without consent.
  void (*check_edits)(const Plan& plan, const RunOptions& options);
  /// Answers queries of the job's views, also at `options.postgres`. It must be destroyed before the job.
  std::shared_ptr<QueryService> (*start_queries)(EmbeddedJob& job, const RunOptions& options);
};

}  // namespace weir

/// Null in a program without SQL.
extern "C" [[gnu::weak]] const weir::ProgramSql* weir_program_sql();
