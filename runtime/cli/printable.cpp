#include <weir/cli/printable.hpp>

#include <weir/base/terminal.hpp>

namespace weir::cli {

std::string printable(std::string_view text) {
  return with_controls_shown(text, [](std::string& out, char) { out += '?'; });
}

std::string printable_lines(std::string_view text) {
  return with_controls_shown(text, [](std::string& out, char control) { out += control == '\n' || control == '\t' ? control : '?'; });
}

}  // namespace weir::cli
