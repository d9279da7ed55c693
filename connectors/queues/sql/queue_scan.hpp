// A queue as the source of a table: QueueSplit receives and acknowledges the messages, and message_scan.hpp makes rows of them.
#pragma once

#include <weir/queues/queue_source.hpp>
#include <weir/tables/message_scan.hpp>

namespace weir::rows {

/// A value.
struct QueueScan {
  std::string queue;
  ConnectQueueInput connect;
  MessageSide payload;
  std::vector<MessageMetadata> metadata;
  Acknowledging acknowledging = Acknowledging::No;
  std::string consumes = {};  // see SourceProperties
};

inline SourceProperties queue_facts(const QueueScan& scan) {
  SourceProperties facts = MessageScan{{scan.payload}, scan.metadata}.facts();
  facts.consumes = scan.consumes;
  return facts;
}

inline GraphNode queue_source(const TableSpec& table, const QueueScan& scan, const ReadPlan& plan) {
  return message_source<QueueSplit>(table, {{scan.payload}, scan.metadata}, plan, [scan](BadRows bad_rows) {
    return QueueReading{scan.queue, scan.connect, {}, {bad_rows}, scan.acknowledging};
  });
}

}  // namespace weir::rows
