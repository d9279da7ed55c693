// Writing to a server that confirms messages but has no transactions, as an MQTT broker does. A connector implements one connection, and
// gets the two halves of a staged sink (staged_sink.hpp) from here. Rows count as published when all of them are confirmed: at least once.
//
//   row := topic:field payload:field        see staged_fields.hpp
#pragma once

#include <weir/connectors/staged_sink.hpp>
#include <weir/queues/topic_message.hpp>

namespace weir {

/// The server holds messages back for now and will confirm them later. Unlike other failures this keeps the connection.
class ServerBusy : public Failure {
 public:
  using Failure::Failure;
};

/// The server has ended the connection because of one of the unconfirmed messages, which it will never take. They are sent again one at a
/// time, to find it.
class MessageRefused : public PermanentFailure {
 public:
  using PermanentFailure::PermanentFailure;
};

/// A message that the server has refused while it goes on with the others.
struct RefusedMessage {
  std::size_t index = 0;  // among those that await_confirmations() has just counted
  std::string reason;
};

/// Lives on the sink's own thread and may block. Throws as a Publisher does.
class QueueOutput {
 public:
  virtual ~QueueOutput() = default;

  /// Whether another message may be sent before more are confirmed.
  virtual bool has_room() = 0;
  virtual void send(std::string_view topic, std::string_view payload) = 0;
  /// Waits for a while. Returns how many more messages are confirmed or refused, of the oldest on and without gaps.
  virtual std::size_t await_confirmations() = 0;
  /// The refused ones among them, in order.
  virtual std::vector<RefusedMessage> take_refused() { return {}; }
  /// After so long without messages the server may have given the connection up.
  virtual Duration idle_limit() const = 0;
  /// As a Publisher's.
  virtual std::string peer() const { return {}; }
};

using ConnectQueueOutput = std::function<std::unique_ptr<QueueOutput>(const StopSignal&)>;

struct QueueWriting {
  std::string topic;
  QueueRecord record;
  ConnectQueueOutput connect;
  std::size_t buffer_bytes = kStagedBytes;
  /// Throws at a topic that no server takes: before a checkpoint has the row, which could then never be published.
  std::function<void(std::string_view)> check_topic = [](std::string_view) {};
  BadRowOptions errors = {};
  std::string place = {};  // see StagingOptions
};

/// For one task.
StagingOptions confirmed_staging(QueueWriting writing);

/// Appends a row to staged rows.
using StageMessage = std::function<void(std::string& rows, const void* record)>;
/// Without an encoder it uses the record's format.
StageMessage message_stager(std::string topic, const QueueRecord& record, messaging::SharedEncoder encoder = nullptr);
/// Of the record's format or codec. The subject in a schema registry is named after the sink's own topic.
messaging::SharedEncoder payload_encoder(const std::string& topic, const QueueRecord& record);

}  // namespace weir
