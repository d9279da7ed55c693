#include <weir/connectors/server_thread.hpp>

namespace weir {

ServerThread::~ServerThread() {
  {
    const Lock held(mutex_);
    stopping_ = true;
  }
  stop_.raise();
  notify();
  if (thread_.joinable()) thread_.join();
}

void ServerThread::start(std::function<void()> serve) {
  thread_ = std::thread([this, serve = std::move(serve)] {
    if (std::exception_ptr failure = wait_.keep_trying(stop_, serve, [this] { return !checking_; })) {
      Lock held(mutex_);
      failure_ = std::move(failure);
      held.unlock();
      waker_();
    }
  });
}

ServerThread::Lock ServerThread::lock() const {
  Lock held(mutex_);
  if (failure_) std::rethrow_exception(failure_);
  return held;
}

bool ServerThread::await(Lock& lock, Duration limit, const std::function<bool()>& ready) {
  changed_.wait_for(lock, limit, [&] { return stopping_ || ready(); });
  return !stopping_;
}

void ServerThread::answered() {
  {
    const Lock held(mutex_);
    checking_ = false;
  }
  wait_.end();
  waker_();
}

}  // namespace weir
