// The markers of all sinks that write to a Kafka cluster, in partition 0 of a compacted topic. Unlike the offsets of a consumer group they
// never expire.
//
//   marker := key: the lane, value: its number in decimal digits
//   note   := key: its name "/" part, value: some of its lines      see connectors/refusals.hpp
//   claim                                                           see producer_fence.hpp
//
// The functions block, and throw as a Publisher does.
#pragma once

#include <map>
#include <set>

#include <weir/kafka/client.hpp>
#include <weir/kafka/topic_publisher.hpp>

namespace weir {

struct MarkerEntry {
  std::string key;
  std::optional<std::string> value;  // empty: the key is deleted
};

/// What the topic holds of some lanes.
struct Markers {
  std::map<std::string, std::uint64_t> numbers;  // by lane
  std::map<std::string, std::string> notes;      // by key

  std::vector<Refusal> refusals_of(const std::string& lane) const;
  /// Takes the parcel for published, and returns what its transaction must write to the topic.
  std::vector<MarkerEntry> advance(const Parcel& parcel, const std::vector<Refusal>& refusals);
};

/// Makes the topic unless it exists, with as many replicas as the sink's own topic has. Refuses one that deletes old messages, and warns
/// in the sink's name if it may not look.
void require_marker_topic(KafkaClient& client, const KafkaWriting& writing, const std::string& sink);

/// Has all that was committed for these lanes before the call.
Markers read_markers(const KafkaWriting& writing, const std::vector<std::string>& lanes, const StopSignal& stop);

/// The keys "scope/..." that were written outside of transactions and have not been deleted. Open transactions do not delay it.
std::set<std::string> read_marker_keys(const KafkaWriting& writing, const std::string& scope, const StopSignal& stop);

}  // namespace weir
