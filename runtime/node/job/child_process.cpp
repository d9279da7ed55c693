#include <weir/node/child_process.hpp>

#include <csignal>

#include <fcntl.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <weir/base/process_memory.hpp>

namespace weir {

void become_program(char* const* words, const ChildOptions& options) {
  sigset_t none;
  ::sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);  // the daemon's threads block those that end it
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != options.parent) ::_exit(kNotStarted);
  if (options.memory_bytes > 0) limit_memory(options.memory_bytes);
  ::dup2(options.output, STDOUT_FILENO);
  ::dup2(options.output, STDERR_FILENO);
  ::dup2(::open("/dev/null", O_RDONLY), STDIN_FILENO);
  ::execve(words[0], words, options.environment != nullptr ? options.environment : environ);
  ::_exit(kNotStarted);
}

}  // namespace weir
