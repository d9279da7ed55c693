// A queue as the source of a table: QueueSplit receives and acknowledges the messages, and message_scan.hpp makes rows of them.
// A queue as the sink of a table: its messages have a payload and a topic, which may also be a channel or a routing key.
#pragma once

#include <weir/connectors/staged_fields.hpp>
#include <weir/queues/queue_source.hpp>
#include <weir/tables/message_scan.hpp>
#include <weir/tables/message_sink.hpp>

namespace weir::rows {

/// A value.
struct QueueScan {
  std::string queue;
  ConnectQueueInput connect;
  MessageSide payload;
  std::vector<MessageMetadata> metadata;
  Acknowledging acknowledging = Acknowledging::No;
  std::string consumes = {};  // see SourceProperties
  bool rereadable = false;    // see GraphNode
  /// Replaces `connect` in a trial if that consumes. Whatever it acknowledges, other readers still get.
  ConnectQueueInput browse = {};
};

/// Stages what queue_output.hpp describes.
inline void stage_confirmed(std::string& staged, std::string_view topic, std::string_view payload) {
  stage_field(staged, topic);
  stage_field(staged, payload);
}

/// A value.
struct QueueSink {
  MessageSide payload;
  std::string topic;
  std::string topic_key;                    // of the metadata by which a row names another topic; empty: there is none
  std::function<StagingOptions()> staging;  // for each task; its encoder is not used
  std::function<void(std::string& staged, std::string_view topic, std::string_view payload)> stage = stage_confirmed;
};

class QueueWriter final : public StagingWriter {
 public:
  explicit QueueWriter(QueueSink sink) : sink_(std::move(sink)) {}

  StagingOptions open(OperatorContext& /*context*/, const BadRowOptions& errors) override {
    StagingOptions options = sink_.staging();
    options.errors = errors;
    return options;
  }
  void stage(std::string& staged, const OutgoingMessage& message) override {
    sink_.stage(staged, message.topic().value_or(sink_.topic), message.value.value_or(""));
  }

 private:
  const QueueSink sink_;
};

/// The connector of a message queue, made of the two functions that read its options. They throw TableError.
class QueueConnector : public TableConnector {
 public:
  using ScanOf = QueueScan (*)(const TableSpec& table);
  using SinkOf = QueueSink (*)(const TableSpec& table);

  QueueConnector(ScanOf scan_of, SinkOf sink_of) : scan_of_(scan_of), sink_of_(sink_of) {}

  SourceProperties reading(const TableSpec& table) const override {
    const QueueScan scan = scan_of_(table);
    SourceProperties facts = MessageScan{{scan.payload}, scan.metadata}.facts();
    facts.consumes = scan.consumes;
    return facts;
  }
  void check_trial(const TableSpec& table) const override {
    if (const QueueScan scan = scan_of_(table); !scan.consumes.empty() && !scan.browse) TableConnector::check_trial(table);
  }
  GraphNode source(const TableSpec& table, const ReadPlan& plan) const override {
    QueueScan scan = scan_of_(table);
    if (plan.is_trial && scan.browse) {
      scan.connect = scan.browse;
      scan.consumes.clear();
      scan.acknowledging = Acknowledging::OnReceipt;
    }
    GraphNode node = message_source<QueueSplit>(table, {{scan.payload}, scan.metadata}, plan, [scan](BadRows bad_rows) {
      return QueueReading{scan.queue, scan.connect, {}, {bad_rows}, scan.acknowledging, scan.consumes};
    });
    node.rereadable = scan.rereadable;
    node.acknowledges = acknowledges_of(scan.acknowledging);
    return node;
  }
  SinkProperties writing(const TableSpec& table) const override { return message_sink_facts(messages_of(table)); }
  GraphNode sink(const TableSpec& table, const WritePlan& plan) const override { return message_sink(table, messages_of(table), plan); }

 private:
  MessageSink messages_of(const TableSpec& table) const {
    const QueueSink queue = sink_of_(table);
    MessageSink messages{{queue.payload}, queue.topic, {}, [queue] { return std::make_unique<QueueWriter>(queue); }};
    if (!queue.topic_key.empty()) messages.metadata.push_back({queue.topic_key, MessageField::Topic});
    return messages;
  }

  ScanOf scan_of_;
  SinkOf sink_of_;
};

}  // namespace weir::rows
