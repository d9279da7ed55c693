#include <weir/shell/host_process.hpp>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>

#include <poll.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <weir/base/error_details.hpp>
#include <weir/base/result.hpp>
#include <weir/shell/limited_process.hpp>

namespace weir::shell {

std::array<Descriptor, 2> host_socket_pair() {
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0)
    throw Failure("cannot create a socket for user-defined functions: " + std::string(std::strerror(errno)));
  return {Descriptor(ends[0]), Descriptor(ends[1])};
}

HostProcess::HostProcess(Command command) {
  auto [ours, theirs] = host_socket_pair();
  socket_ = std::move(ours);
  std::vector<char*> words(command.words.size() + 1);
  std::ranges::transform(command.words, words.begin(), [](std::string& word) { return word.data(); });
  posix_spawn_file_actions_t actions;
  ::posix_spawn_file_actions_init(&actions);
  ::posix_spawn_file_actions_adddup2(&actions, theirs.get(), command.socket);
  ::posix_spawn_file_actions_addclosefrom_np(&actions, std::max(command.socket, STDERR_FILENO) + 1);
  sigset_t blocked;
  ::pthread_sigmask(SIG_BLOCK, nullptr, &blocked);
  for (const int signal : command.blocked_signals) ::sigaddset(&blocked, signal);
  posix_spawnattr_t attributes;
  ::posix_spawnattr_init(&attributes);
  ::posix_spawnattr_setsigmask(&attributes, &blocked);
  ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK);
  const int error = ::posix_spawnp(&process_, words[0], &actions, &attributes, words.data(), environ);
  ::posix_spawnattr_destroy(&attributes);
  ::posix_spawn_file_actions_destroy(&actions);
  if (error != 0)
    throw PermanentFailure(command.advice + ". " + command.words[0] + ": " + std::strerror(error),
                           system_error_details(error, command.words[0]));
}

HostProcess::~HostProcess() {
  constexpr int kExitMs = 10'000;  // for close() and exit handlers
  ::shutdown(socket(), SHUT_WR);
  pollfd watched{socket(), POLLRDHUP, 0};  // the process keeps its end open until it exits
  while (::poll(&watched, 1, kExitMs) < 0 && errno == EINTR) {}
  ::kill(process_, SIGKILL);
  while (::waitpid(process_, nullptr, 0) < 0 && errno == EINTR) {}
}

/// The process sends nothing unprompted, so a readable socket is closed.
bool HostProcess::has_ended() const { return becomes_readable(socket(), {}); }

}  // namespace weir::shell
