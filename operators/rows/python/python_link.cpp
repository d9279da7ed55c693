#include <weir/rows/python_link.hpp>

#include <array>
#include <chrono>
#include <utility>

#include <sys/socket.h>

namespace weir::rows {

PythonLink::PythonLink(const PythonCode& code, std::string_view kind, const std::vector<Fields>& fields, OperatorContext& context)
    : socket_(code.host->connect(context.task())), waker_(context.waker()) {
  MessageWriter first;
  first.add(kind).add(code.name);
  for (const Fields& each : fields) write_fields(first, each);
  send_message(socket_.get(), first);
  receive_answer(socket_.get());
  receiver_ = std::thread([this] { receive_until_closed(); });
}

PythonLink::~PythonLink() {
  constexpr std::chrono::seconds kLongestClose{2};  // a slower close() goes on in the background
  ::shutdown(socket_.get(), SHUT_WR);
  {
    std::unique_lock lock(mutex_);
    received_.wait_for(lock, kLongestClose, [this] { return closed_; });
  }
  ::shutdown(socket_.get(), SHUT_RD);
  receiver_.join();
}

MessageReader PythonLink::ask(const MessageWriter& question) {
  send_message(socket_.get(), question);  // a dead process is detected by its missing answer
  std::unique_lock lock(mutex_);
  received_.wait(lock, [this] { return answer_ || failure_; });
  if (!answer_) std::rethrow_exception(failure_);
  MessageReader answer = std::move(*answer_);
  answer_.reset();
  return answer;
}

bool PythonLink::take_signal(const std::string& name) {
  const std::scoped_lock lock(mutex_);
  if (failure_) std::rethrow_exception(failure_);
  return signals_.erase(name) > 0;
}

void PythonLink::receive_until_closed() {
  try {
    for (;;) receive_next();
  } catch (...) {  // rethrown on the task's thread
    const std::scoped_lock lock(mutex_);
    failure_ = std::current_exception();
  }
  received_.notify_one();
  waker_();
  std::array<char, 256> ignored{};
  while (::recv(socket_.get(), ignored.data(), ignored.size(), 0) > 0) {}
  const std::scoped_lock lock(mutex_);
  closed_ = true;
  received_.notify_one();
}

void PythonLink::receive_next() {
  MessageReader message = receive_answer(socket_.get());
  const bool is_signal = message.take() == "signal";
  {
    const std::scoped_lock lock(mutex_);
    if (is_signal) signals_.emplace(message.take());
    else answer_ = std::move(message);
  }
  if (is_signal) waker_();
  else received_.notify_one();
}

}  // namespace weir::rows
