// Publishes staged messages (staged_message.hpp). Every lane has a transactional id of its own, "weir-LANE". Taking that id aborts what its
// last holder left open and shuts the holder out, so a marker that is read afterwards stays true until this publisher changes it.
//
// A fenced at-least-once sink (producer_fence.hpp) has one id for all its lanes, and writes markers only for restored ones.
//
// Messages that break a rule of their topic (topic_rules.hpp) are left out before they are sent. What else the broker refuses is found by
// sending fewer and fewer messages, in transactions that are aborted. Without transactions those that it takes meanwhile may come twice.
//
// Messages take the direct path (direct_choice.hpp) until that gives up; then librdkafka takes the ids, as a successor would.
#pragma once

#include <weir/connectors/message_codec.hpp>
#include <weir/connectors/publisher.hpp>
#include <weir/kafka/cluster.hpp>

namespace weir {

class KnownRules;
namespace kafka {
class HaltedTopics;
}

/// What a fenced task remembers when it connects again.
struct KafkaFencing {
  bool has_claimed = false;
};

struct KafkaWriting {
  KafkaCluster cluster;
  std::string topic;    // with `by_record`: what all topics begin with
  std::string markers;  // their topic; empty: at least once, without transactions
  std::string codec;    // librdkafka's name of the compression
  std::string transactional_prefix = "weir-";
  bool by_record = false;
  std::shared_ptr<KnownRules> known = nullptr;  // owned with the sink's task, which reads it; may be null
  SharedCodec value_codec = {};
  SharedCodec key_codec = {};
  std::shared_ptr<KafkaFencing> fencing = nullptr;  // for a fenced at-least-once sink; owned by the publishers of one task
  /// If set, a refusal halts its topic. Its column is then the topic, and its reason is empty if it merely follows another refusal.
  std::shared_ptr<kafka::HaltedTopics> halted = nullptr;  // owned with the sink's task
};

std::unique_ptr<Publisher> connect_to_topic(const KafkaWriting& writing, const PublisherContext& context);

}  // namespace weir
