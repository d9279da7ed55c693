// PostgreSQL's table sink and change capture in the job of the contract test.
#include <weir/postgres/postgres.hpp>

#include "contract/contract_job.hpp"

using weir::testing::ContractRow;

WEIR_JOB(postgres_contract) {
  const weir::testing::ContractJob job(pipeline, options);
  const std::string connection = "postgresql://weir@" + job.address() + "/postgres";
  if (!job.reads())
    return job.write(
        weir::PostgresTable{.connection = connection, .password = job.password, .table = job.place, .buffer_bytes = job.buffer_bytes});
  const weir::PostgresChanges<ContractRow> changes{.connection = connection,
                                                   .password = job.password,
                                                   .table = job.place,
                                                   .slot = job.place,
                                                   .start = job.starts_now() ? weir::PostgresStart::Now : weir::PostgresStart::Snapshot,
                                                   .errors = job.source_errors()};
  job.keep(pipeline.source(job.name, changes).map([](const weir::Change<ContractRow>& change) { return change.row(); }));
}
