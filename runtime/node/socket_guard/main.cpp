// lib/weir/socket_guard.so, which a node preloads into its workers and thereby into their child processes.
//
// The kernel retransmits the unsent data of a killed process for minutes. When a partition heals, that data would overwrite the results of
// the job's next attempt. With a linger time of zero, the kernel resets the connection instead, however the process dies. Client libraries
// do not expose their sockets, so this library sets the option in connect(), and clears it when the process closes the socket or exits.
//
// A guarded socket has the connecting process as its owner (F_SETOWN), so a forked child that closes its copy changes nothing.
// All functions are async-signal-safe. The library must not depend on libstdc++, because an interpreter may bring its own.
#include <atomic>
#include <cerrno>
#include <cstdio>
#include <cstdlib>

#include <fcntl.h>
#include <linux/sockios.h>
#include <linux/tcp.h>
#include <netinet/in.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

// glibc's aliases of the replaced functions. dlsym() may allocate, and allocators call close() while they initialize.
extern "C" {
int libc_connect(int, const sockaddr*, socklen_t) __asm__("__connect");
int libc_close(int) __asm__("__close");
int libc_dup2(int, int) __asm__("__dup2");
int libc_fclose(FILE*) __asm__("_IO_fclose");
}

namespace {

constexpr unsigned kClosedSocketTimeoutMs = 5000;  // the default node timeout

constinit std::atomic<bool> discards = true;
constinit std::atomic<int> highest_socket = -1;

/// Leaves a linger time that the socket's library has chosen.
void set_reset_on_close(int socket, bool resets) {
  linger option{};
  socklen_t size = sizeof option;
  if (::getsockopt(socket, SOL_SOCKET, SO_LINGER, &option, &size) != 0 || (option.l_onoff != 0 && option.l_linger != 0)) return;
  option = {resets ? 1 : 0, 0};
  ::setsockopt(socket, SOL_SOCKET, SO_LINGER, &option, sizeof option);
}

bool is_guarded(int descriptor) { return highest_socket >= 0 && ::fcntl(descriptor, F_GETOWN) == ::getpid(); }

void guard(int socket) {
  for (int highest = highest_socket; highest < socket && !highest_socket.compare_exchange_weak(highest, socket);) {}
  if (::fcntl(socket, F_SETOWN, ::getpid()) == 0) set_reset_on_close(socket, discards);
}

/// Whether the socket has data that waits for the network. Data that may be waiting for a slow reader does not count.
bool awaits_acknowledgment(int socket) {
  int queued = 0;
  int never_sent = 0;
  tcp_info info{};
  socklen_t size = sizeof info;
  if (::getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &size) != 0) return false;
  if (::ioctl(socket, SIOCOUTQ, &queued) != 0 || ::ioctl(socket, SIOCOUTQNSD, &never_sent) != 0) return false;
  const bool fits_window = never_sent == 0 || static_cast<unsigned>(queued) <= info.tcpi_snd_wnd;  // Nagle's algorithm also holds data back
  return queued > 0 && (fits_window || info.tcpi_retransmits > 0 || info.tcpi_probes > 1);
}

/// A closed socket cannot be reset later. Libraries close theirs when requests time out, so its retransmissions get a time limit.
void prepare_close(int descriptor) {
  const int error = errno;
  if (is_guarded(descriptor)) {
    set_reset_on_close(descriptor, false);
    if (discards && awaits_acknowledgment(descriptor))
      ::setsockopt(descriptor, IPPROTO_TCP, TCP_USER_TIMEOUT, &kClosedSocketTimeoutMs, sizeof kClosedSocketTimeoutMs);
  }
  errno = error;
}

[[gnu::destructor]] void prepare_exit() {
  for (int descriptor = 0; descriptor <= highest_socket; ++descriptor) prepare_close(descriptor);
}

}  // namespace

extern "C" {

/// Sets whether the death of this process discards its unsent data. WorkerFence calls it.
void weir_discard_unsent_data(bool enabled) {
  discards = enabled;
  for (int descriptor = 0; descriptor <= highest_socket; ++descriptor) {
    if (is_guarded(descriptor)) set_reset_on_close(descriptor, enabled);
  }
}

int connect(int socket, const sockaddr* address, socklen_t size) {
  if (socket >= 0 && address != nullptr && (address->sa_family == AF_INET || address->sa_family == AF_INET6)) guard(socket);
  return libc_connect(socket, address, size);
}

int close(int descriptor) {
  prepare_close(descriptor);
  return libc_close(descriptor);
}

/// Java closes a socket this way while another thread uses it.
int dup2(int from, int to) noexcept {
  if (from != to) prepare_close(to);
  return libc_dup2(from, to);
}

int fclose(FILE* file) {
  const int error = errno;
  prepare_close(::fileno(file));
  errno = error;
  return libc_fclose(file);
}

/// Python's forked processes exit this way. _Exit() is not replaced: a worker that has lost its node calls it, and must discard its data.
void _exit(int status) {  // NOLINT(bugprone-reserved-identifier)
  prepare_exit();
  std::_Exit(status);
}
}
