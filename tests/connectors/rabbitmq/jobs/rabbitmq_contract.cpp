// The source and sink of RabbitMQ in the job of the contract test.
#include <weir/rabbitmq/rabbitmq.hpp>

#include "contract/contract_job.hpp"

using weir::testing::ContractRow;

WEIR_JOB(rabbitmq_contract) {
  const weir::testing::ContractJob job(pipeline, options);
  const weir::QueueServer server{.address = job.address(), .user = "weir", .password = job.password};
  if (options.get("type") == "stream") return job.read(weir::RabbitStream<ContractRow>{.server = server, .queue = job.place});
  if (job.reads()) return job.read(weir::RabbitQueue<ContractRow>{.server = server, .queue = job.place});
  job.write(weir::RabbitExchange{.server = server, .exchange = job.place, .buffer_bytes = job.buffer_bytes});
}
