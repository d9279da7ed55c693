#include <weir/shell/limited_process.hpp>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdint>
#include <cstring>
#include <fstream>
#include <string>

#include <poll.h>
#include <spawn.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <weir/base/installation.hpp>
#include <weir/base/result.hpp>

namespace weir::shell {
namespace {

constexpr std::uint64_t kChildMemoryBytes = std::uint64_t{1} << 30;

/// The limit comes on top of what is mapped already, which is terabytes under a sanitizer.
void limit_child_memory() {
  std::array<std::uint64_t, 6> pages{};  // the last is that of data and stack
  std::ifstream sizes("/proc/self/statm");
  for (std::uint64_t& count : pages) sizes >> count;
  const std::uint64_t bytes = pages.back() * static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE)) + kChildMemoryBytes;
  const rlimit memory{bytes, bytes};
  ::setrlimit(RLIMIT_DATA, &memory);
  std::ofstream("/proc/self/oom_score_adj") << "1000";  // the OOM killer then picks a query first
}

}  // namespace

LimitedProcess::LimitedProcess(std::string_view word) {
  const auto refuse = [](int error) { throw Failure("cannot start a process for the query: " + std::string(std::strerror(error))); };
  const std::filesystem::path command = weir_command_path();
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, ends.data()) != 0) refuse(errno);
  socket_ = Descriptor(ends[0]);
  const Descriptor theirs(ends[1]);
  posix_spawn_file_actions_t actions;
  ::posix_spawn_file_actions_init(&actions);
  ::posix_spawn_file_actions_adddup2(&actions, theirs.get(), STDIN_FILENO);
  ::posix_spawn_file_actions_addclosefrom_np(&actions, STDERR_FILENO + 1);
  std::string program = "weir";
  std::string argument(word);
  const std::array<char*, 3> words{program.data(), argument.data(), nullptr};
  const int error = ::posix_spawn(&process_, command.c_str(), &actions, nullptr, words.data(), environ);
  ::posix_spawn_file_actions_destroy(&actions);
  if (error != 0) refuse(error);
}

LimitedProcess::~LimitedProcess() {
  ::kill(process_, SIGKILL);
  while (::waitpid(process_, nullptr, 0) < 0 && errno == EINTR) {}
}

bool becomes_readable(int socket, std::chrono::milliseconds within) {
  pollfd watched{socket, POLLIN, 0};
  return ::poll(&watched, 1, static_cast<int>(within.count())) > 0;
}

void enter_limits(const char* name) {
  sigset_t none;
  ::sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
  ::prctl(PR_SET_NAME, name);
  limit_child_memory();
}

}  // namespace weir::shell
