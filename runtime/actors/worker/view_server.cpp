#include <weir/actors/view_server.hpp>

#include <condition_variable>
#include <thread>
#include <utility>

#include <caf/all.hpp>

#include <weir/actors/task_views.hpp>
#include <weir/base/exception_text.hpp>
#include <weir/base/operator_warning.hpp>
#include <weir/wire/message.hpp>

namespace weir {
namespace {

constexpr std::chrono::seconds kReaderIdleTimeout{60};  // twice as long as a node keeps an idle connection
constexpr std::chrono::seconds kTaskAnswerTimeout{2};   // tasks reply between two batches, and a user is waiting

struct AwaitedAnswers {
  std::mutex mutex;
  std::condition_variable complete;
  std::size_t missing = 0;
  std::vector<wire::TaskViews> found;

  void add(std::optional<wire::TaskViews> answer, std::uint32_t task) {
    std::unique_lock lock(mutex);
    if (answer) found.emplace_back(*std::move(answer)).task = task;
    if (--missing > 0) return;
    lock.unlock();
    complete.notify_one();
  }
};

/// A reader must not end the job, even if the process runs out of threads or memory.
void guarding_reader(const std::function<void()>& work) {
  try {
    work();
  } catch (...) {
    warn("weir", "a connection for reading views was closed: " + current_exception_text());
  }
}

}  // namespace

std::string ViewServer::listen(ActorNetwork& network, const std::string& host) {
  const std::lock_guard lock(mutex_);
  if (!address_.empty()) return address_;
  const auto port = network.accept_channels({host, 0}, [self = shared_from_this()](MessageChannel accepted) {
    guarding_reader(
        [&] { std::thread([self, channel = std::move(accepted)]() mutable { guarding_reader([&] { self->serve(channel); }); }).detach(); });
  });
  if (port) address_ = to_text(Address{host, *port});
  return address_;
}

void ViewServer::show(std::uint64_t attempt, std::vector<caf::actor> tasks) {
  const std::lock_guard lock(mutex_);
  attempts_[attempt] = std::move(tasks);
}

void ViewServer::hide(std::uint64_t attempt) {
  const std::lock_guard lock(mutex_);
  attempts_.erase(attempt);
}

void ViewServer::serve(MessageChannel& channel) {
  const auto deadline = [] { return MessageChannel::Clock::now() + kReaderIdleTimeout; };
  for (std::string reply; channel.send(std::exchange(reply, {}), deadline());) {
    const std::optional<std::string> request = channel.receive(deadline());
    if (!request) return;
    reply = wire::encode(answer(wire::decode<wire::ViewQuestions>(*request).or_throw().questions));
  }
}

wire::ViewAnswers ViewServer::answer(std::vector<wire::ViewQuestion> questions) {
  const auto awaited = std::make_shared<AwaitedAnswers>();  // shared with the tasks, which may answer after the timeout
  awaited->missing = questions.size();
  Duration timeout = kTaskAnswerTimeout;
  for (wire::ViewQuestion& question : questions) {
    if (question.wait_ms > 0) timeout = std::min(timeout, Duration(question.wait_ms));
    const caf::actor task = task_for(question);
    if (!task) return {};
    const auto reply = [awaited, number = question.task](std::optional<wire::TaskViews> answer) {
      awaited->add(std::move(answer), number);
    };
    caf::anon_send(task, message::ReadViews{std::move(question), reply});
  }
  std::unique_lock lock(awaited->mutex);
  awaited->complete.wait_for(lock, timeout, [&] { return awaited->missing == 0; });
  return {.tasks = std::exchange(awaited->found, {})};
}

caf::actor ViewServer::task_for(const wire::ViewQuestion& question) {
  const std::lock_guard lock(mutex_);
  const auto tasks = attempts_.find(question.attempt);
  if (question.job != job_ || tasks == attempts_.end() || question.task >= tasks->second.size()) return nullptr;
  return tasks->second[question.task];
}

}  // namespace weir
