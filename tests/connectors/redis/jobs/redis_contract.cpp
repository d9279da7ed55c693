// The source and sink of Redis in the job of the contract test.
#include <weir/redis/redis.hpp>

#include "contract/contract_job.hpp"

using weir::testing::ContractRow;

WEIR_JOB(redis_contract) {
  const weir::testing::ContractJob job(pipeline, options);
  const weir::QueueServer server{.address = job.address(), .password = job.password};
  const auto start = job.starts_now() ? weir::RedisStart::End : weir::RedisStart::Beginning;
  if (job.reads()) return job.read(weir::RedisEntries<ContractRow>{.server = server, .stream = job.place, .start = start});
  job.write(weir::RedisStream{.server = server, .stream = job.place, .buffer_bytes = job.buffer_bytes});
}
