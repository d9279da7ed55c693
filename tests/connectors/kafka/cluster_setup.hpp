// What an administrator does to a cluster, by its plain listener.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "kafka/broker.hpp"

namespace weir::testing {

/// Replaces the topic's own settings. Returns when the broker shows them.
void configure_topic(const Broker& broker, const std::string& topic, const std::map<std::string, std::string>& settings);

/// The numbers are those of Kafka's protocol.
enum class KafkaResource : std::uint8_t { Topic = 2, TransactionalId = 5 };
enum class KafkaRight : std::uint8_t { All = 2, Read = 3, Write = 4, Describe = 8 };

// The broker has applied these two when it shows a topic that was made after them.

/// Gives the user "weir" a right to all names with this prefix.
void allow_prefix(const Broker& broker, KafkaResource resource, const std::string& prefix, KafkaRight right);
void limit_producer(const Broker& broker, const std::string& client_id, double bytes_per_second);

}  // namespace weir::testing
