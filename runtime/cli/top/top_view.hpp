// The logic of `weir top` without terminal or network I/O. It consumes responses and keys, and produces the screen and the subject to poll
// next. Single-threaded.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include <weir/cli/screen_line.hpp>
#include <weir/cli/top_data.hpp>
#include <weir/cli/top_keys.hpp>

namespace weir::cli {

struct ScreenSize {
  std::size_t columns = 80;
  std::size_t rows = 24;

  friend bool operator==(const ScreenSize&, const ScreenSize&) = default;
};

class TopView {
 public:
  void show(TopData data);
  void resize(ScreenSize size) { size_ = size; }
  void press(TopKey key);

  const TopSubject& subject() const { return subject_; }
  bool quit() const { return quit_; }
  /// Returns exactly one line per row of the screen, none wider than the screen.
  ScreenLines screen(std::int64_t now_ms) const;

 private:
  void type(TopKey key);
  void command(char letter);
  void open(TopPage page);
  void move(std::ptrdiff_t steps);
  void choose_stream(std::ptrdiff_t steps);
  void keep_selection();

  const api::JobInfo* job() const;
  ScreenLines jobs_page(std::size_t rows) const;
  ScreenLines vertex_pane(std::size_t most_rows) const;
  ScreenLines job_page(std::size_t rows) const;
  ScreenLines job_page_body() const;
  ScreenLine key_line() const;

  TopData data_;
  TopSubject subject_;
  ScreenSize size_;
  std::string search_;
  bool typing_ = false;
  bool chosen_ = false;       // the user has selected a job; until then the worst one is
  std::size_t scrolled_ = 0;  // lines: from the top of tasks, from the end of records and logs
  bool quit_ = false;
};

/// Renders the lists as plain text, with each diagnosis on one unwrapped line.
std::string top_report(const TopData& data);

}  // namespace weir::cli
