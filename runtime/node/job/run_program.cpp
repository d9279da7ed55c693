#include <weir/node/run_program.hpp>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <optional>

#include <fcntl.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <weir/node/process_timeout.hpp>

namespace weir {
namespace {

constexpr std::size_t kMostOutput = 1 << 20;

/// Does not reap the child.
bool child_has_exited(pid_t child) {
  siginfo_t info{};
  return ::waitid(P_PID, static_cast<id_t>(child), &info, WEXITED | WNOHANG | WNOWAIT) != 0 || info.si_pid != 0;
}

/// Returns nothing after the timeout. The end of the output does not mark the exit: the child may close it early, and a process that the
/// child has started may keep it open.
std::optional<std::string> read_until_exit(int output, pid_t child, ProcessTimeout timeout) {
  std::string text;
  std::array<char, 4096> piece{};
  pollfd readable{output, POLLIN, 0};
  while (!timeout.has_expired(child)) {
    const bool has_exited = child_has_exited(child);
    const int wait_ms = readable.fd < 0 ? 1 : static_cast<int>(ProcessTimeout::kSampleInterval.count());
    const int ready = ::poll(&readable, 1, has_exited ? 0 : wait_ms);
    if (ready == 0 && has_exited) return text;
    if (ready <= 0) continue;
    const ssize_t count = ::read(output, piece.data(), piece.size());
    if (count > 0) text.append(piece.data(), std::min(static_cast<std::size_t>(count), kMostOutput - text.size()));
    else if (count == 0 || errno != EINTR) readable.fd = -1;  // poll() ignores it from now on, and the exit is usually imminent
  }
  return std::nullopt;
}

}  // namespace

Result<ProgramRun> run_program(const std::vector<std::string>& command, const ProgramLimits& limits) {
  std::array<int, 2> pipe{};
  if (::pipe2(pipe.data(), O_CLOEXEC) != 0) return Error{std::string("cannot create a pipe: ") + std::strerror(errno)};
  std::vector<char*> words;
  words.reserve(command.size() + 1);
  for (const std::string& word : command) words.push_back(const_cast<char*>(word.c_str()));
  words.push_back(nullptr);
  const pid_t parent = ::getpid();
  const pid_t child = ::fork();
  if (child == 0) become_program(words.data(), {parent, pipe[1], limits.memory_bytes});
  ::close(pipe[1]);
  if (child < 0) {
    ::close(pipe[0]);
    return Error{std::string("cannot start a process: ") + std::strerror(errno)};
  }
  auto output = read_until_exit(pipe[0], child, ProcessTimeout(limits.time));
  ::close(pipe[0]);
  if (!output) ::kill(child, SIGKILL);
  int status = 0;
  while (::waitpid(child, &status, 0) < 0 && errno == EINTR) {}
  if (!output) return Error{command.front() + " did not exit within " + std::to_string(limits.time.count()) + " ms"};
  if (WIFSIGNALED(status)) return ProgramRun{128 + WTERMSIG(status), WTERMSIG(status), std::move(*output)};
  return ProgramRun{WEXITSTATUS(status), 0, std::move(*output)};
}

}  // namespace weir
