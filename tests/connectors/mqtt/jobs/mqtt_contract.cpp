// The source and sink of MQTT in the job of the contract test.
#include <weir/mqtt/mqtt.hpp>

#include "contract/contract_job.hpp"

using weir::testing::ContractRow;

WEIR_JOB(mqtt_contract) {
  const weir::testing::ContractJob job(pipeline, options);
  const weir::QueueServer server{.address = job.address(), .user = "weir", .password = job.password};
  if (job.reads()) return job.read(weir::Mqtt<ContractRow>{.server = server, .topic = job.place, .client_id = job.place});
  job.write(weir::MqttTopic{.server = server, .topic = job.place, .buffer_bytes = job.buffer_bytes});
}
