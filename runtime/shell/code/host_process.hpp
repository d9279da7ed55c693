// A child process that runs user code. It has a control socket to the engine, and exits when that is closed, and therefore also when the
// engine is killed.
#pragma once

#include <array>
#include <string>
#include <vector>

#include <sys/types.h>

#include <weir/base/descriptor.hpp>

namespace weir::shell {

/// Throws Failure.
std::array<Descriptor, 2> host_socket_pair();

class HostProcess {
 public:
  struct Command {
    std::vector<std::string> words;
    int socket = 0;                         // the number of the control socket in the child, at most 3
    std::string advice;                     // begins the message if the program cannot be started
    std::vector<int> blocked_signals = {};  // in addition to those that the calling thread blocks
  };

  /// Throws Failure.
  explicit HostProcess(Command command);
  /// Lets the process exit, and kills it if that takes more than ten seconds.
  ~HostProcess();
  HostProcess(const HostProcess&) = delete;
  HostProcess& operator=(const HostProcess&) = delete;

  int socket() const { return socket_.get(); }
  bool has_ended() const;

 private:
  Descriptor socket_;
  pid_t process_ = 0;
};

}  // namespace weir::shell
