// Puts the terminal into full-screen mode: the alternate screen, and unbuffered keys without echo. The terminal is restored on destruction,
// before a signal terminates the process, and while Ctrl-Z has suspended it.
//
// It blocks those signals and reads them in `wait`, so construct it before starting any thread. One instance at a time; single-threaded.
#pragma once

#include <csignal>
#include <optional>
#include <string>
#include <vector>

#include <termios.h>

#include <weir/base/descriptor.hpp>
#include <weir/cli/screen_line.hpp>
#include <weir/cli/top_view.hpp>

namespace weir::cli {

class FullScreen {
 public:
  /// Whether standard input and output are a terminal that can do this.
  static bool possible();

  /// Throws Failure.
  FullScreen();
  ~FullScreen();
  FullScreen(const FullScreen&) = delete;
  FullScreen& operator=(const FullScreen&) = delete;

  ScreenSize size() const { return size_; }
  /// Writes the lines that have changed.
  void draw(const ScreenLines& lines);
  /// Waits up to a second for keys, a signal or the `other` descriptor. Returns the typed bytes, or nothing if the terminal is closed.
  std::optional<std::string> wait(int other);
  /// Restores the terminal before the destructor does.
  void leave();

 private:
  void enter();
  void measure();
  void obey(int signal);

  Colours colours_;
  termios mode_before_{};
  sigset_t mask_before_{};
  Descriptor signals_;
  bool entered_ = false;
  ScreenSize size_;
  std::vector<std::string> drawn_;
};

}  // namespace weir::cli
