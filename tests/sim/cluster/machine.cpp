#include "machine.hpp"

namespace weir::testing::cluster {

void Disk::repair(State state) {
  states_.erase(states_.find(state));
  serve();
}

void Disk::sync(Action done) {
  queue_.push_back({true, std::move(done)});
  serve();
}

void Disk::read(Action done) {
  queue_.push_back({false, std::move(done)});
  serve();
}

void Disk::serve() {
  if (busy_ || queue_.empty() || states_.contains(State::Hung)) return;
  busy_ = true;
  time_.after(states_.contains(State::Slow) && queue_.front().syncs ? time_.between(400, 1600) : time_.between(1, 8), [this] {
    const Action done = std::move(queue_.front().done);
    queue_.pop_front();
    done();
    busy_ = false;
    serve();
  });
}

void Process::run(Action action) {
  if (runs()) action();
  else if (!ended_) backlog_.push_back(std::move(action));
}

Action Process::bind(Action action) {
  return [this, action = std::move(action)]() mutable { run(std::move(action)); };
}

void Process::after(Duration delay, Action action) { machine_.time.after(delay, bind(std::move(action))); }

void Process::every(Duration interval, Action action) {
  after(interval, [this, interval, action = std::move(action)] {
    every(interval, action);
    action();
  });
}

void Process::thaw() {
  if (frozen_ > 0) --frozen_;
  while (runs() && !backlog_.empty()) {
    const Action action = std::move(backlog_.front());
    backlog_.pop_front();
    action();
  }
}

void Process::end() {
  ended_ = true;
  backlog_.clear();
}

}  // namespace weir::testing::cluster
