// Kafka's source and sink in the job of the contract test.
#include <weir/kafka/kafka.hpp>

#include "contract/contract_job.hpp"

WEIR_JOB(kafka_contract) {
  const weir::testing::ContractJob job(pipeline, options);
  const weir::KafkaSecurity security{.user = "weir", .password = job.password};
  const bool once = options.get("delivery", {.fallback = "exactly-once", .choices = {"exactly-once", "at-least-once"}}) == "exactly-once";
  if (job.reads()) {
    const auto start = job.starts_now() ? weir::KafkaStart::end() : weir::KafkaStart::beginning();
    return job.read(weir::Kafka<weir::testing::ContractRow>{
        .brokers = job.address(), .topic = job.place, .start = start, .group = job.place, .security = security});
  }
  job.write(weir::KafkaTopic{.brokers = job.address(),
                             .topic = job.place,
                             .key = "key",
                             .security = security,
                             .buffer_bytes = job.buffer_bytes,
                             .delivery = once ? weir::KafkaDelivery::ExactlyOnce : weir::KafkaDelivery::AtLeastOnce});
}
