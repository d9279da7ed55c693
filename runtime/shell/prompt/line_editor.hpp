// Reads lines from the terminal with libedit, with a history in ~/.weir_history and word completion. libedit has process-wide state, so
// only one editor may exist at a time, on one thread.
#pragma once

#include <cstdint>
#include <set>
#include <string>

namespace weir::shell {

class LineEditor {
 public:
  struct Line {
    enum class Kind : std::uint8_t { Text, Interrupted, End };
    Kind kind = Kind::Text;
    std::string text = {};
  };

  /// After this, SIGINT only interrupts the current line.
  LineEditor();
  ~LineEditor();
  LineEditor(const LineEditor&) = delete;
  LineEditor& operator=(const LineEditor&) = delete;

  static Line read(const char* prompt);
  void remember(const std::string& statement);
  void offer(std::string word) { words_.insert(std::move(word)); }

 private:
  static char* next_match(const char* typed, int number);

  std::set<std::string> words_;
  std::string history_file_;  // empty if there is no home directory
};

}  // namespace weir::shell
