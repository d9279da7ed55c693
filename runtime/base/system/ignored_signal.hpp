// Some writes that fail also send a signal, which by default ends the process before anybody sees the error: SIGPIPE on a connection
// that the other side has closed, SIGXFSZ beyond the limit of a file's size (ulimit -f).
#pragma once

#include <csignal>

namespace weir {

/// The process ignores a signal as long as this lives. Not for two threads at once.
class IgnoredSignal {
 public:
  explicit IgnoredSignal(int number) noexcept : number_(number), before_(std::signal(number, SIG_IGN)) {}
  ~IgnoredSignal() { std::signal(number_, before_); }
  IgnoredSignal(const IgnoredSignal&) = delete;
  IgnoredSignal& operator=(const IgnoredSignal&) = delete;

 private:
  int number_;
  void (*before_)(int);
};

/// Blocks SIGPIPE for the calling thread until that thread ends.
inline void block_broken_pipes() {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGPIPE);
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
}

}  // namespace weir
