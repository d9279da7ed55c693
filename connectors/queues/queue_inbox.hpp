// The messages that a source has received and not yet read, and the thread that receives and acknowledges them. The thread stops receiving
// while the inbox is full. All functions are for the task's thread, and throw what has ended the other.
#pragma once

#include <weir/connectors/server_thread.hpp>
#include <weir/queues/queue_input.hpp>

namespace weir {

class QueueInbox {
 public:
  QueueInbox(ConnectQueueInput connect, std::optional<QueuePlace> behind, OperatorContext& context);

  struct Taken {
    std::vector<QueueMessage> messages;
    std::optional<QueuePlace> end;  // behind them
  };
  /// All that have come. The task is woken when there are more.
  Taken take();
  /// The server may forget the first `count` messages that were taken.
  void acknowledge(std::uint64_t count);

 private:
  void serve();
  void relay(QueueInput& input);
  void add(std::vector<QueueMessage> messages);

  const ConnectQueueInput connect_;
  const std::string source_;
  const Waker waker_;
  bool again_;
  Taken waiting_;
  std::size_t bytes_ = 0;       // of those
  std::uint64_t received_ = 0;  // messages, over all connections
  std::uint64_t covered_ = 0;   // of them, by a complete checkpoint
  ServerThread thread_;
};

}  // namespace weir
