// The sinks to queues. Each row's payload is encoded here; the C++ connector says how it is staged and published.
#pragma once

#include <weir/avro_tables/message_side.hpp>
#include <weir/tables/row_stager.hpp>

namespace weir::rows {

/// Encodes payloads, and leaves append() to the class below it.
class PayloadStager : public RowStager {
 public:
  StagingOptions open(OperatorContext& context, const BadRowOptions& errors) override;
  void bind(const RowBatch& batch) override;

 protected:
  /// `places` are those of the payload's columns in the batches. The subject in a schema registry is named after `topic`.
  PayloadStager(StagingOptions staging, const MessageSide& payload, ColumnList places, const std::string& topic);

  const RowBatch& batch() const { return *batch_; }
  /// Valid until the next call.
  std::string_view payload(std::size_t row) { return bytes_.encode(row, batch_->sign(row)).value_or(""); }

 private:
  StagingOptions staging_;
  SideBytes bytes_;
  const RowBatch* batch_ = nullptr;
};

/// A sink of messages to topics, channels or routing keys. A value.
struct MessageSink {
  /// Stages what queue_output.hpp describes.
  static void stage_confirmed(std::string& staged, std::string_view topic, std::string_view payload);

  MessageSide payload;
  std::string topic;
  std::string topic_key;                    // of the metadata by which a row names another one; empty: there is none
  std::function<StagingOptions()> staging;  // for each task; its encoder is not used
  std::function<void(std::string& staged, std::string_view topic, std::string_view payload)> stage = stage_confirmed;
};

/// Where the batches of a sink have the METADATA column of this key.
std::optional<std::uint32_t> written_metadata(const TableSpec& table, const std::string& key);

WriteFacts message_sink_facts(const MessageSink& sink);
GraphNode message_sink(const TableSpec& table, const MessageSink& sink, const WritePlan& plan);

}  // namespace weir::rows
