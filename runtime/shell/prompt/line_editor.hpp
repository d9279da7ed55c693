// Reads lines from the terminal by libedit, with a history in ~/.weir_history and completion of words. libedit's state is that of the
// process, so there is one editor at a time, on one thread.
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

  /// From now on SIGINT only interrupts the line.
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
  std::string history_file_;  // empty without a home
};

}  // namespace weir::shell
