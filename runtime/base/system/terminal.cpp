#include <weir/base/terminal.hpp>

#include <algorithm>

#include <sys/ioctl.h>
#include <unistd.h>

#include <weir/base/hex.hpp>

namespace weir {

bool is_terminal(std::FILE* stream) { return isatty(fileno(stream)) == 1; }

std::string with_controls_shown(std::string_view text, void (*show)(std::string& out, char control)) {
  std::string shown;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool has_two_bytes = text[i] == '\xc2' && i + 1 < text.size() && (text[i + 1] & 0xe0) == 0x80;
    if (has_two_bytes) ++i;
    if (has_two_bytes || text[i] == '\x7f' || static_cast<unsigned char>(text[i]) < ' ') show(shown, text[i]);
    else shown += text[i];
  }
  return shown;
}

void show_as_code(std::string& out, char control) { append_hex(out += "\\x", control); }

std::string without_escape_codes(std::string_view text) {
  return with_controls_shown(text, [](std::string& out, char control) {
    if (control == '\n' || control == '\t') out += control;
    else show_as_code(out, control);
  });
}

std::string lines_for_terminal(std::string_view lines) {
  std::string text;
  while (!lines.empty()) {
    const std::size_t end = std::min(lines.find('\n'), lines.size() - 1) + 1;
    text.append(kClearLine).append(without_escape_codes(lines.substr(0, end)));
    lines.remove_prefix(end);
  }
  return text;
}

std::string progress_for_terminal(std::string_view text, std::size_t columns) {
  // The last column stays free: some terminals wrap as soon as it is written.
  return std::string(kClearLine).append(text.substr(0, columns > 0 ? columns - 1 : 0)) + '\r';
}

std::size_t terminal_columns(std::FILE* stream) {
  winsize size{};
  return ioctl(fileno(stream), TIOCGWINSZ, &size) == 0 && size.ws_col > 0 ? size.ws_col : 80;
}

}  // namespace weir
