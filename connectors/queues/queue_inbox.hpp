// The messages that a source has received and not yet read, and the thread that receives and acknowledges them. The thread stops receiving
// while the inbox is full. All functions are for the task's thread, and throw what has ended the other.
#pragma once

#include <condition_variable>

#include <weir/connectors/server_thread.hpp>
#include <weir/queues/delivery_window.hpp>
#include <weir/queues/queue_input.hpp>

namespace weir {

class QueueInbox {
 public:
  /// Whether acknowledgements wait for checkpoints or are never sent, so that the server may hold messages back.
  enum class Acknowledgements : std::uint8_t { Prompt, Late, Withheld };

  QueueInbox(ConnectQueueInput connect, std::optional<QueuePlace> behind, Acknowledgements acknowledgements, OperatorContext& context);
  /// Waits a few seconds at most until the server has processed the acknowledgements. Otherwise the next reader, as after a rescale, would
  /// receive their messages again.
  ~QueueInbox();
  QueueInbox(const QueueInbox&) = delete;
  QueueInbox& operator=(const QueueInbox&) = delete;

  struct Taken {
    std::vector<QueueMessage> messages;
    std::optional<QueuePlace> end;                 // behind them
    std::optional<QueuePlace> start = {};          // before them, once, if the input has begun at "now"
    QueueSilence silence = QueueSilence::Unknown;  // behind them
  };
  /// All that have come. The task is woken when there are more, or the silence has another reason.
  Taken take();
  /// The messages that were not taken, here and at the server; empty where the input does not know. Throws nothing.
  std::optional<std::uint64_t> backlog() const;
  /// The server may forget the first `count` messages that were taken.
  void acknowledge(std::uint64_t count);

 private:
  void serve();
  void relay(QueueInput& input);
  void add(std::vector<QueueMessage> messages, std::optional<std::uint64_t> backlog);
  QueueSilence judge_silence(const QueueInput& input, DeliveryWindow& window);
  QueueSilence judge_withheld(const QueueInput& input, DeliveryWindow& window);
  void note_silence(QueueSilence silence, const std::optional<QueuePlace>& start);
  /// The acknowledgements up to `count` were sent, or cannot be.
  void note_acknowledged(std::uint64_t count);
  /// The connection has no acknowledgements that the server may still process.
  void note_settled();

  const ConnectQueueInput connect_;
  const std::string source_;
  const Waker waker_;
  const Acknowledgements acknowledgements_;
  bool again_;
  bool warned_ = false;  // of the server's window
  Taken waiting_;
  std::size_t bytes_ = 0;       // of those
  std::uint64_t received_ = 0;  // messages, over all connections
  std::uint64_t covered_ = 0;   // of them, by a complete checkpoint
  std::uint64_t acknowledged_ = 0;
  bool is_ending_ = false;
  bool is_settled_ = true;
  std::optional<std::uint64_t> backlog_;  // at the server
  std::condition_variable acknowledgement_left_;
  ServerThread thread_;
};

}  // namespace weir
