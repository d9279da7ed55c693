#include <weir/queues/queue_inbox.hpp>

#include <weir/base/clock.hpp>
#include <weir/connectors/warning.hpp>

namespace weir {
namespace {

constexpr std::size_t kMostBytes = 2 << 20;  // keeps a task busy while the thread asks for more
constexpr Duration kKeepAlive{1'000};        // far below what any server allows a client to be silent
constexpr Duration kSettleTimeout{3'000};    // by which a server that has stopped answering delays the end of a task
constexpr std::uint64_t kMaxInFlight = 65'535;  // messages; the limit of both MQTT and AMQP
constexpr std::uint64_t kMinInFlight = 10;      // the lowest default of a broker

std::string about_withheld(const std::string& event) {
  return event +
         "; messages are not acknowledged because the job's state is temporary, so all are still on the server; pass --state-dir, or "
         "accept their loss with 'acknowledge' = 'on-receipt' (in C++: RabbitQueueOnReceipt, MqttAcknowledge::OnReceipt)";
}

}  // namespace

QueueInbox::QueueInbox(ConnectQueueInput connect, std::optional<QueuePlace> behind, Acknowledgements acknowledgements,
                       OperatorContext& context)
    : connect_(std::move(connect)),
      source_(context.name()),
      waker_(context.waker()),
      acknowledgements_(acknowledgements),
      again_(context.state().restored()),
      waiting_{{}, behind},
      thread_(context) {
  thread_.start([this] { serve(); });
}

QueueInbox::~QueueInbox() {
  auto lock = thread_.lock_despite_failure();
  is_ending_ = true;
  thread_.notify();
  if (!acknowledgement_left_.wait_for(lock, kSettleTimeout, [&] { return acknowledged_ >= covered_ && is_settled_; }))
    warn(source_, "the server has not confirmed the last acknowledgements in time, and may deliver their messages again");
}

QueueInbox::Taken QueueInbox::take() {
  const auto lock = thread_.lock();
  bytes_ = 0;
  thread_.notify();
  return {std::exchange(waiting_.messages, {}), waiting_.end, std::exchange(waiting_.start, std::nullopt), waiting_.silence};
}

std::optional<std::uint64_t> QueueInbox::backlog() const {
  const auto lock = thread_.lock_despite_failure();
  return backlog_ ? std::optional(*backlog_ + waiting_.messages.size()) : std::nullopt;
}

void QueueInbox::acknowledge(std::uint64_t count) {
  const auto lock = thread_.lock_despite_failure();
  covered_ = count;
  thread_.notify();
}

void QueueInbox::serve() {
  if (acknowledgements_ == Acknowledgements::Withheld && received_ > 0)
    throw PermanentFailure(about_withheld("the connection was lost, and a new one would deliver every message again"));
  const std::unique_ptr<QueueInput> input = connect_({thread_.stop(), source_, waiting_.end, again_});
  again_ = true;
  thread_.show_peer(input->peer());
  if (!waiting_.end) {
    const auto lock = thread_.lock();
    waiting_.start = waiting_.end = input->start();
  }
  thread_.answered();
  try {
    relay(*input);
  } catch (...) {
    note_silence(QueueSilence::Unknown, std::nullopt);
    note_acknowledged(received_);
    note_settled();
    throw;
  }
}

/// Messages of an earlier connection cannot be acknowledged on this one; the server sends them again.
void QueueInbox::relay(QueueInput& input) {
  const std::uint64_t earlier = received_;
  DeliveryWindow window;
  if (input.at_end()) note_silence(QueueSilence::AtEnd, std::nullopt);
  for (std::uint64_t acknowledged = earlier;;) {
    auto lock = thread_.lock();
    if (!thread_.await(lock, kKeepAlive, [&] { return bytes_ < kMostBytes || covered_ > acknowledged || is_ending_; })) return;
    const std::uint64_t covered = covered_;
    const bool room = bytes_ < kMostBytes;
    const bool is_ending = is_ending_;
    if (covered > acknowledged) is_settled_ = false;
    lock.unlock();
    if (covered > acknowledged) {
      input.acknowledge(covered - earlier);
      window.acknowledged(covered - std::exchange(acknowledged, covered), steady_now());
      note_acknowledged(covered);
    }
    if (is_ending) {
      if (acknowledged > earlier) input.settle();
      return note_settled();
    }
    if (!room) {
      input.keep_alive();
      add({}, input.backlog());
      continue;
    }
    std::vector<QueueMessage> messages = input.receive();
    const bool none = messages.empty();
    if (!none) window.received(messages.size(), steady_now());
    add(std::move(messages), input.backlog());
    if (none || input.at_end()) note_silence(judge_silence(input, window), none ? input.start() : std::nullopt);
  }
}

void QueueInbox::add(std::vector<QueueMessage> messages, std::optional<std::uint64_t> backlog) {
  const auto lock = thread_.lock();
  backlog_ = backlog;
  if (messages.empty()) return;
  if (waiting_.messages.empty()) waker_();
  received_ += messages.size();
  waiting_.end = messages.back().place;
  waiting_.silence = QueueSilence::Unknown;
  for (QueueMessage& message : messages) {
    bytes_ += sizeof message + message.bytes.size() + message.topic.size();
    waiting_.messages.push_back(std::move(message));
  }
}

QueueSilence QueueInbox::judge_silence(const QueueInput& input, DeliveryWindow& window) {
  if (acknowledgements_ == Acknowledgements::Prompt) return QueueSilence::AtEnd;
  if (acknowledgements_ == Acknowledgements::Withheld) return judge_withheld(input, window);
  if (const auto known = input.window()) return window.unacknowledged() >= *known ? QueueSilence::HeldBack : QueueSilence::AtEnd;
  const QueueSilence silence = window.silent(steady_now());
  if (window.size() && !std::exchange(warned_, true)) {
    warn(source_,
         "the server holds messages back while " + std::to_string(*window.size()) +
             " are not acknowledged, so the job takes a checkpoint whenever it has that many; raise the server's limit of messages in "
             "flight, or set .acknowledge = MqttAcknowledge::OnReceipt (in SQL: 'acknowledge' = 'on-receipt')");
  }
  return silence;
}

/// Only an acknowledgement could tell an empty queue from a limit that the server has not announced.
QueueSilence QueueInbox::judge_withheld(const QueueInput& input, DeliveryWindow& window) {
  const std::string messages = std::to_string(window.unacknowledged()) + " unacknowledged messages";
  if (window.unacknowledged() >= input.window().value_or(kMaxInFlight))
    throw PermanentFailure(about_withheld("the server sends no more than " + messages));
  const bool may_be_limit = !input.window() && window.unacknowledged() >= kMinInFlight;
  if (may_be_limit && window.silent(steady_now()) == QueueSilence::HeldBack && !std::exchange(warned_, true))
    warn(source_, about_withheld("the server is silent after " + messages + ", and sends no more if that is its limit"));
  return QueueSilence::AtEnd;
}

/// `start`: of a queue that is found empty, so that it is known later what it has dropped since.
void QueueInbox::note_silence(QueueSilence silence, const std::optional<QueuePlace>& start) {
  const auto lock = thread_.lock_despite_failure();
  if (!waiting_.end) waiting_.end = start;
  if (std::exchange(waiting_.silence, silence) != silence) waker_();
}

void QueueInbox::note_acknowledged(std::uint64_t count) {
  const auto lock = thread_.lock_despite_failure();
  acknowledged_ = count;
  acknowledgement_left_.notify_one();
}

void QueueInbox::note_settled() {
  const auto lock = thread_.lock_despite_failure();
  is_settled_ = true;
  acknowledgement_left_.notify_one();
}

}  // namespace weir
