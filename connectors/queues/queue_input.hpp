// What a connector implements to read a queue: one connection to its server. queue_source.hpp does the rest.
//
// A queue that keeps its messages gives each one a place, and is read on behind the place that a checkpoint has: exactly once. A queue that
// forgets them is told which ones a complete checkpoint covers, and sends the others again: at least once.
//
// An input lives on the source's own thread and may block. When it throws Failure it is destroyed, and a new one tries again.
// PermanentFailure fails the job.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <weir/connectors/tcp_socket.hpp>
#include <weir/record/record.hpp>

namespace weir {

/// Where a message stands in its queue.
struct QueuePlace {
  std::uint64_t offset = 0;
  std::optional<std::uint64_t> sequence = {};  // among the messages of one offset, where a queue has such
  std::uint64_t count = 0;                     // of the messages up to here, where offsets do not tell that
  std::uint64_t hash = 0;                      // of the message, where a queue that is made again has the same offsets; 0: not known
};
WEIR_LAZY_RECORD(QueuePlace, offset, sequence, count, hash);

struct QueueMessage {
  std::string bytes;
  std::string topic = {};
  std::optional<QueuePlace> place = {};
  std::string problem = {};  // why it is a bad row, if the input knows that already
};

/// How long receive() may wait where acknowledgements have to be sent in between.
inline constexpr Duration kReceiveLimit{50};
/// Neither MQTT nor AMQP can ask for more messages that are not acknowledged.
inline constexpr std::uint16_t kMostUnacknowledged = 65'535;

class QueueInput {
 public:
  virtual ~QueueInput() = default;

  /// The place behind which reading begins, if the input has chosen it. One that is known before the first receive() stands for "now",
  /// and is stored before any message is read.
  virtual std::optional<QueuePlace> start() const { return std::nullopt; }
  /// The next messages, about a megabyte at the most; none if none come soon.
  virtual std::vector<QueueMessage> receive() = 0;
  /// Whether the queue is known to have no more now, for an input whose receive() waits long before it returns none.
  virtual bool at_end() const { return false; }
  /// How many messages the server has behind those that were received, as of the last receive() or keep_alive(), if the input knows.
  virtual std::optional<std::uint64_t> backlog() const { return std::nullopt; }
  /// How many unacknowledged messages the server sends, if the input knows that.
  virtual std::optional<std::uint64_t> window() const { return std::nullopt; }
  /// Called about once a second in place of receive() while the job takes no messages.
  virtual void keep_alive() {}
  /// The server may forget the first `count` messages of this connection.
  virtual void acknowledge(std::uint64_t /*count*/) {}
  /// The last call before a task ends. Discards messages until the server has processed all acknowledgements: closing a socket with unread
  /// data resets the connection, and the server may then drop what it has not yet processed.
  virtual void settle() {}
  /// The server as messages name it, for the figures: "Redis at cache:6379".
  virtual std::string peer() const { return {}; }
};

struct QueueStart {
  const StopSignal& stop;            // raised when the task ends
  std::string source;                // its name in the pipeline
  std::optional<QueuePlace> behind;  // of the last message that was received
  bool again = false;                // the job has been connected before, in this process or another
};

using ConnectQueueInput = std::function<std::unique_ptr<QueueInput>(const QueueStart&)>;

/// A ConnectQueueInput whose connection takes messages or a session from other readers, with a check that does neither (start_check.hpp).
struct ConnectConsumingInput {
  ConnectQueueInput connect;
  std::function<void(const StopSignal&)> check;

  std::unique_ptr<QueueInput> operator()(const QueueStart& start) const { return connect(start); }
};

}  // namespace weir
