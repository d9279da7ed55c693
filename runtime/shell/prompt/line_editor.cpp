#include <weir/shell/line_editor.hpp>

#include <clocale>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <memory>

#include <editline/readline.h>
#include <strings.h>
#include <unistd.h>

namespace weir::shell {
namespace {

constexpr int kHistoryEntries = 1000;

// Globals, because libedit's callbacks and signal handlers take no context argument.
const LineEditor* open_editor = nullptr;          // NOLINT(cppcoreguidelines-avoid-non-const-global-variables)
volatile std::sig_atomic_t line_interrupted = 0;  // NOLINT(cppcoreguidelines-avoid-non-const-global-variables)
volatile std::sig_atomic_t reads_line = 0;        // NOLINT(cppcoreguidelines-avoid-non-const-global-variables)

/// libedit misses a signal that arrives after it has shown the prompt and before it waits for a key, so an alarm repeats the signal.
void interrupt_line(int /*signal*/) {
  line_interrupted = 1;
  if (reads_line != 0) ::alarm(1);
}

}  // namespace

LineEditor::LineEditor() {
  open_editor = this;
  struct sigaction action = {};
  action.sa_handler = interrupt_line;
  for (const int signal : {SIGINT, SIGALRM}) ::sigaction(signal, &action, nullptr);
  static_cast<void>(std::setlocale(LC_CTYPE, "C.UTF-8"));  // otherwise libedit drops non-ASCII characters
  rl_readline_name = "weir";
  rl_basic_word_break_characters = " \t\n\"'`.,;()<>=+-*/|";
  rl_completion_entry_function = next_match;
  using_history();
  stifle_history(kHistoryEntries);
  if (const char* home = std::getenv("HOME")) history_file_ = std::string(home) + "/.weir_history";
  if (!history_file_.empty()) read_history(history_file_.c_str());
}

LineEditor::~LineEditor() { open_editor = nullptr; }

LineEditor::Line LineEditor::read(const char* prompt) {
  line_interrupted = 0;
  reads_line = 1;
  const std::unique_ptr<char, decltype(&std::free)> line(readline(prompt), std::free);
  reads_line = 0;
  ::alarm(0);
  if (line_interrupted != 0) return {Line::Kind::Interrupted};
  return line ? Line{Line::Kind::Text, line.get()} : Line{Line::Kind::End};
}

void LineEditor::remember(const std::string& statement) {
  add_history(statement.c_str());
  if (!history_file_.empty()) write_history(history_file_.c_str());
}

char* LineEditor::next_match(const char* typed, int number) {
  for (const std::string& word : open_editor->words_) {
    if (::strncasecmp(word.c_str(), typed, std::strlen(typed)) == 0 && number-- == 0) return ::strdup(word.c_str());
  }
  return nullptr;
}

}  // namespace weir::shell
