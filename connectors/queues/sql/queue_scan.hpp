// A queue as a table: QueueSplit receives and acknowledges its messages, and the payload's decoder makes rows of them. Values.
#pragma once

#include <weir/avro_tables/message_side.hpp>
#include <weir/queues/queue_source.hpp>

namespace weir::rows {

/// A METADATA column that the messages of a queue have.
struct QueueMetadata {
  enum class Part : std::uint8_t {
    Topic,    // or channel, or routing key
    Offset,   // of a RabbitMQ stream
    EntryId,  // of a Redis stream
    EntryTime,
  };

  std::string key;
  Part part;
};

struct QueueScan {
  std::string queue;
  ConnectQueueInput connect;
  MessageSide payload;
  std::vector<QueueMetadata> metadata;
  Acknowledging acknowledging = Acknowledging::No;
  std::string consumes = {};  // see ReadFacts
};

ReadFacts queue_facts(const QueueScan& scan);
GraphNode queue_source(const TableSpec& table, const QueueScan& scan, const ReadPlan& plan);

}  // namespace weir::rows
