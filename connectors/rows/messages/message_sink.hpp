// Writes a table as messages to any server. Each row is encoded here, and the connector's StagingWriter stages it in the form that the
// connector's publisher reads (staged_sink.hpp).
#pragma once

#include <weir/connectors/staged_sink.hpp>
#include <weir/tables/column_encoder.hpp>
#include <weir/tables/message_metadata.hpp>

namespace weir::rows {

/// Borrows its bytes.
struct OutgoingMessage {
  messaging::Bytes key = {};
  messaging::Bytes value = {};
  // The METADATA columns, if the table has them, and the message's row in them:
  const Vector* topics = nullptr;
  const Vector* times = nullptr;
  const Vector* headers = nullptr;
  std::size_t row = 0;

  messaging::Bytes topic() const { return topics != nullptr ? bytes_or_none(*topics, row) : std::nullopt; }
};

/// A transport's half of a sink. Lives in the task's thread.
class StagingWriter {
 public:
  virtual ~StagingWriter() = default;
  /// Its encoder is not used. The result may borrow the writer.
  virtual StagingOptions open(OperatorContext& context, const BadRowOptions& errors) = 0;
  /// A PermanentFailure refuses the row.
  virtual void stage(std::string& staged, const OutgoingMessage& message) = 0;
};

/// A value.
struct MessageSink {
  MessageShape shape;
  std::string topic;                                       // empty if rows choose their topics
  std::vector<MessageMetadata> metadata;                   // that can be written: the topic, the timestamp and the headers
  std::function<std::unique_ptr<StagingWriter>()> writer;  // called once for each task, when it starts
};

/// Where the batches of a sink have the METADATA column of this key.
std::optional<std::uint32_t> written_metadata(const TableSpec& table, const std::string& key);

/// Throws TableError for what a format cannot write.
SinkProperties message_sink_facts(const MessageSink& sink);
GraphNode message_sink(const TableSpec& table, const MessageSink& sink, const WritePlan& plan);

}  // namespace weir::rows
