#include <weir/connectors/server_thread.hpp>

namespace weir {

ServerThread::~ServerThread() {
  stop_.raise();  // first, so that a Failure thrown because await() said no is not reported as a wait
  {
    const Lock held(mutex_);
    stopping_ = true;
  }
  notify();
  if (thread_.joinable()) thread_.join();
}

void ServerThread::start(std::function<void()> serve) {
  thread_ = std::thread([this, serve = std::move(serve)] {
    if (std::exception_ptr failure = keep_trying(serve)) {
      Lock held(mutex_);
      failure_ = std::move(failure);
      held.unlock();
      waker_();
    }
  });
}

ServerThread::Lock ServerThread::lock() const {
  Lock held(mutex_);
  throw_failure();
  return held;
}

void ServerThread::throw_failure() const {
  if (failure_) std::rethrow_exception(failure_);
}

bool ServerThread::await(Lock& lock, Duration limit, const std::function<bool()>& ready) {
  changed_.wait_for(lock, limit, [&] { return stopping_ || ready(); });
  return !stopping_;
}

bool ServerThread::await(Lock& lock, const std::function<bool()>& ready) {
  changed_.wait(lock, [&] { return stopping_ || ready(); });
  return !stopping_;
}

void ServerThread::answered() {
  end_checking();
  end_wait();
  wake();
}

void ServerThread::end_checking() {
  if (!checking_) return;
  const Lock held(mutex_);
  checking_ = false;
}

std::exception_ptr ServerThread::keep_trying(const std::function<void()>& work) {
  return wait_.keep_trying(stop_, work, [this] { return !checking_; });
}

}  // namespace weir
