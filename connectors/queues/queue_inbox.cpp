#include <weir/queues/queue_inbox.hpp>

namespace weir {
namespace {

constexpr std::size_t kMostBytes = 2 << 20;  // keeps a task busy while the thread asks for more
constexpr Duration kKeepAlive{1'000};        // far below what any server allows a client to be silent

}  // namespace

QueueInbox::QueueInbox(ConnectQueueInput connect, std::optional<QueuePlace> behind, OperatorContext& context)
    : connect_(std::move(connect)),
      source_(context.name()),
      waker_(context.waker()),
      again_(context.state().restored()),
      waiting_{{}, behind},
      thread_(context) {
  thread_.start([this] { serve(); });
}

QueueInbox::Taken QueueInbox::take() {
  const auto lock = thread_.lock();
  bytes_ = 0;
  thread_.notify();
  return {std::exchange(waiting_.messages, {}), waiting_.end};
}

void QueueInbox::acknowledge(std::uint64_t count) {
  const auto lock = thread_.lock();
  covered_ = count;
  thread_.notify();
}

void QueueInbox::serve() {
  const std::unique_ptr<QueueInput> input = connect_({thread_.stop(), source_, waiting_.end, again_});
  again_ = true;
  if (!waiting_.end) {
    const auto lock = thread_.lock();
    waiting_.end = input->start();
  }
  thread_.answered();
  relay(*input);
}

/// Messages of an earlier connection cannot be acknowledged on this one; the server sends them again.
void QueueInbox::relay(QueueInput& input) {
  const std::uint64_t earlier = received_;
  for (std::uint64_t acknowledged = earlier;;) {
    auto lock = thread_.lock();
    if (!thread_.await(lock, kKeepAlive, [&] { return bytes_ < kMostBytes || covered_ > acknowledged; })) return;
    const std::uint64_t covered = covered_;
    const bool room = bytes_ < kMostBytes;
    lock.unlock();
    if (covered > acknowledged) {
      input.acknowledge(covered - earlier);
      acknowledged = covered;
    }
    if (room) add(input.receive());
    else input.keep_alive();
  }
}

void QueueInbox::add(std::vector<QueueMessage> messages) {
  if (messages.empty()) return;
  const auto lock = thread_.lock();
  if (waiting_.messages.empty()) waker_();
  received_ += messages.size();
  waiting_.end = messages.back().place;
  for (QueueMessage& message : messages) {
    bytes_ += sizeof message + message.bytes.size() + message.topic.size();
    waiting_.messages.push_back(std::move(message));
  }
}

}  // namespace weir
