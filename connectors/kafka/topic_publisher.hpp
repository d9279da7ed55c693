// Publishes staged messages to a topic. Every lane has a transactional id of its own, "weir-LANE". Taking that id aborts what its last
// holder left open and shuts the holder out, so a marker that is read afterwards stays true until this publisher changes it.
//
//   rows    := (key:field value:field extras:field)*                             see connectors/staged_fields.hpp
//   extras  := nothing | time:number partition:number (name:field value:field)*  time 0: now; partition -1: by key
#pragma once

#include <weir/connectors/publisher.hpp>
#include <weir/kafka/cluster.hpp>

namespace weir {

struct KafkaWriting {
  KafkaCluster cluster;
  std::string topic;
  std::string markers;  // their topic
  std::string codec;    // librdkafka's name of the compression
};

std::unique_ptr<Publisher> connect_to_topic(const KafkaWriting& writing, const PublisherContext& context);

}  // namespace weir
