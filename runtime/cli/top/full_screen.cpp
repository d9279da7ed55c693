#include <weir/cli/full_screen.hpp>

#include <array>
#include <cerrno>
#include <cstdlib>
#include <iostream>
#include <utility>

#include <poll.h>
#include <sys/ioctl.h>
#include <sys/signalfd.h>

#include <weir/base/terminal.hpp>

namespace weir::cli {
namespace {

// The alternate screen, no cursor, and no wrapping: a character that is wider than expected then spoils only its own line.
constexpr std::string_view kEnterScreen = "\033[?1049h\033[?25l\033[?7l";
constexpr std::string_view kLeaveScreen = "\033[?7h\033[?25h\033[?1049l";

std::string_view variable_text(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

sigset_t signal_set(std::initializer_list<int> signals) {
  sigset_t set;
  sigemptyset(&set);
  for (const int signal : signals) sigaddset(&set, signal);
  return set;
}

}  // namespace

bool FullScreen::possible() { return is_terminal(stdin) && is_terminal(stdout) && variable_text("TERM") != "dumb"; }

FullScreen::FullScreen() : colours_(variable_text("NO_COLOR").empty() ? Colours::On : Colours::Off) {
  const sigset_t read = signal_set({SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGUSR1, SIGUSR2, SIGALRM, SIGTSTP, SIGCONT, SIGWINCH});
  signals_ = Descriptor(::signalfd(-1, &read, SFD_CLOEXEC));
  if (!signals_.valid() || ::tcgetattr(STDIN_FILENO, &mode_before_) != 0) throw Failure("cannot switch the terminal to full-screen mode");
  ::pthread_sigmask(SIG_BLOCK, &read, &mask_before_);
  enter();
}

FullScreen::~FullScreen() {
  leave();
  ::pthread_sigmask(SIG_SETMASK, &mask_before_, nullptr);
}

void FullScreen::enter() {
  termios mode = mode_before_;
  mode.c_lflag &= ~static_cast<tcflag_t>(ICANON | ECHO);
  mode.c_iflag &= ~static_cast<tcflag_t>(IXON);
  mode.c_cc[VMIN] = 1;
  mode.c_cc[VTIME] = 0;
  ::tcsetattr(STDIN_FILENO, TCSANOW, &mode);  // in the background this stops the process until it is in the foreground
  if (!std::exchange(entered_, true)) std::cout << kEnterScreen << std::flush;
  measure();
}

void FullScreen::leave() {
  if (!std::exchange(entered_, false)) return;
  std::cout << kLeaveScreen << std::flush;
  ::tcsetattr(STDIN_FILENO, TCSANOW, &mode_before_);
}

void FullScreen::measure() {
  winsize size{};
  const bool known = ::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0 && size.ws_row > 0;
  size_ = known ? ScreenSize{size.ws_col, size.ws_row} : ScreenSize();
  drawn_.clear();
}

void FullScreen::draw(const ScreenLines& lines) {
  std::string text;
  std::vector<std::string> now;
  for (const ScreenLine& line : lines) {
    const std::size_t row = now.size();
    now.push_back(line.styled(colours_));
    if (row >= drawn_.size() || drawn_[row] != now[row]) text += "\033[" + std::to_string(row + 1) + ";1H\033[K" + now[row];
  }
  drawn_ = std::move(now);
  std::cout << text << std::flush;
}

std::optional<std::string> FullScreen::wait(int other) {
  std::array<pollfd, 3> watched{{{signals_.get(), POLLIN, 0}, {STDIN_FILENO, POLLIN, 0}, {other, POLLIN, 0}}};
  ::poll(watched.data(), watched.size(), 1000);
  if (signalfd_siginfo info{}; watched[0].revents != 0 && ::read(signals_.get(), &info, sizeof info) > 0) {
    obey(static_cast<int>(info.ssi_signo));
    return "";
  }
  if (watched[1].revents == 0) return "";
  std::array<char, 1024> bytes{};
  const ssize_t size = ::read(STDIN_FILENO, bytes.data(), bytes.size());
  if (size > 0) return std::string(bytes.data(), static_cast<std::size_t>(size));
  return size < 0 && (errno == EINTR || errno == EAGAIN) ? std::optional<std::string>("") : std::nullopt;
}

/// Restores the terminal, and then lets the signal terminate or suspend the process.
void FullScreen::obey(int signal) {
  if (signal == SIGWINCH) return measure();
  if (signal != SIGCONT) {
    leave();
    const sigset_t one = signal_set({signal});
    ::pthread_sigmask(SIG_UNBLOCK, &one, nullptr);
    std::raise(signal);
    ::pthread_sigmask(SIG_BLOCK, &one, nullptr);
  }
  enter();
}

}  // namespace weir::cli
