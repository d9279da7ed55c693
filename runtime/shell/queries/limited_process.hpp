// A single function call in a user's SQL can take unlimited time and memory. Such SQL therefore runs in a child process of this binary,
// which has a memory limit and can be killed. Its standard input is a socket to the parent, and it inherits no other connection.
#pragma once

#include <chrono>
#include <string_view>

#include <sys/types.h>

#include <weir/base/descriptor.hpp>

namespace weir::shell {

/// The parent's handle of the process. Not thread-safe.
class LimitedProcess {
 public:
  /// `word` is the binary's only argument. Throws Failure.
  explicit LimitedProcess(std::string_view word);
  /// Kills the process.
  ~LimitedProcess();
  LimitedProcess(const LimitedProcess&) = delete;
  LimitedProcess& operator=(const LimitedProcess&) = delete;

  /// The socket is non-blocking.
  int socket() const { return socket_.get(); }
  pid_t id() const { return process_; }

 private:
  Descriptor socket_;
  pid_t process_ = 0;
};

/// Also returns true if the other end is closed.
bool becomes_readable(int socket, std::chrono::milliseconds within);

/// The child calls this first. It limits further memory to 1 GiB, and sets the name that `ps` shows.
void enter_limits(const char* name);

}  // namespace weir::shell
