// The markers of all sinks that write to a Kafka cluster, in partition 0 of a compacted topic. Unlike the offsets of a consumer group they
// never expire.
//
//   marker := key: the lane, value: its number in decimal digits
//
// Both functions block, and throw as a Publisher does.
#pragma once

#include <map>

#include <weir/kafka/client.hpp>
#include <weir/kafka/topic_publisher.hpp>

namespace weir {

/// Makes the topic unless it exists, with as many replicas as the sink's own topic has.
void require_marker_topic(KafkaClient& client, const KafkaWriting& writing);

/// By lane; has every marker that was committed before the call.
std::map<std::string, std::uint64_t> read_markers(const KafkaWriting& writing, const StopSignal& stop);

}  // namespace weir
