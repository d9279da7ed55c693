#include <weir/shell/python_process.hpp>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>

#include <poll.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include <weir/shell/limited_process.hpp>

namespace weir::shell {
namespace {

constexpr int kPythonSocket = 3;       // the descriptor's number in the child
constexpr int kPythonExitMs = 10'000;  // the time for close() and atexit handlers before the process is killed

std::array<Descriptor, 2> python_socket_pair() {
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0)
    throw Failure("cannot create a socket for Python: " + std::string(std::strerror(errno)));
  return {Descriptor(ends[0]), Descriptor(ends[1])};
}

/// Sends one end of a new socket over `control`, and returns the other.
Descriptor hand_over_socket(int control) {
  auto [ours, theirs] = python_socket_pair();
  char mark = 'c';
  iovec data{&mark, 1};
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(int))> room{};
  msghdr message{};
  message.msg_iov = &data;
  message.msg_iovlen = 1;
  message.msg_control = room.data();
  message.msg_controllen = room.size();
  const cmsghdr head{.cmsg_len = CMSG_LEN(sizeof(int)), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS};
  const int number = theirs.get();
  std::memcpy(room.data(), &head, sizeof head);
  std::memcpy(room.data() + CMSG_LEN(0), &number, sizeof number);
  while (::sendmsg(control, &message, MSG_NOSIGNAL) < 0) {
    if (errno != EINTR) throw Failure("cannot reach the Python process: " + std::string(std::strerror(errno)));
  }
  return std::move(ours);
}

std::string python_interpreter() {
  const char* named = std::getenv("WEIR_PYTHON");
  return named != nullptr && *named != '\0' ? named : "python3";
}

}  // namespace

PythonProcess::PythonProcess(const std::string& module) {
  auto [ours, theirs] = python_socket_pair();
  socket_ = std::move(ours);
  posix_spawn_file_actions_t actions;
  ::posix_spawn_file_actions_init(&actions);
  ::posix_spawn_file_actions_adddup2(&actions, theirs.get(), kPythonSocket);
  ::posix_spawn_file_actions_addclosefrom_np(&actions, kPythonSocket + 1);
  // Without -P, a directory named weir in the working directory would shadow the package.
  std::array<std::string, 4> words{python_interpreter(), "-Pu", "-c", "__import__('weir." + module + "', fromlist=['main']).main()"};
  const std::array<char*, 5> pointers{words[0].data(), words[1].data(), words[2].data(), words[3].data(), nullptr};
  const int error = ::posix_spawnp(&process_, pointers[0], &actions, nullptr, pointers.data(), environ);
  ::posix_spawn_file_actions_destroy(&actions);
  if (error == 0) return;
  throw PermanentFailure("cannot start Python; set WEIR_PYTHON, or worker.python on a node, to an interpreter that has the package weir. " +
                         words[0] + ": " + std::strerror(error));
}

PythonProcess::~PythonProcess() {
  ::shutdown(socket(), SHUT_WR);
  pollfd watched{socket(), POLLRDHUP, 0};  // the process keeps its end open until it exits
  while (::poll(&watched, 1, kPythonExitMs) < 0 && errno == EINTR) {}
  ::kill(process_, SIGKILL);
  while (::waitpid(process_, nullptr, 0) < 0 && errno == EINTR) {}
}

rows::MessageReader PythonProcess::ask(const rows::MessageWriter& question) const {
  rows::send_message(socket(), question);
  return rows::receive_answer(socket());
}

/// The process sends nothing unprompted, so a readable socket is closed.
bool PythonProcess::has_ended() const { return becomes_readable(socket(), {}); }

PythonPool::~PythonPool() {
  for (const auto& [task, process] : processes_) {
    if (process) ::shutdown(process->socket(), SHUT_WR);
  }
}

Descriptor PythonPool::connect(std::uint32_t task) {
  const std::scoped_lock lock(mutex_);
  std::unique_ptr<PythonProcess>& process = processes_[task];
  if (!process || process->has_ended()) {
    auto started = std::make_unique<PythonProcess>("_host");
    started->ask(rows::MessageWriter().add(code_));
    process = std::move(started);
  }
  return hand_over_socket(process->socket());
}

Descriptor PythonProgram::connect(std::uint32_t /*task*/) { return hand_over_socket(socket_); }

}  // namespace weir::shell
