#include <weir/base/operator_warning.hpp>

#include <cstdio>
#include <cstdlib>

#include <weir/base/log_mark.hpp>
#include <weir/base/terminal.hpp>
#include <weir/base/warning_route.hpp>

namespace weir {

void warn(const std::string& operator_name, const std::string& text) {
  if (WarningRoute::send(operator_name + ": " + text)) return;
  std::string line = operator_name + ": warning: " + text + "\n";
  if (is_terminal(stderr)) line = lines_for_terminal(line);
  else if (const char* mark = std::getenv(log_mark::kWarningVariable)) line.insert(0, mark);
  std::fwrite(line.data(), 1, line.size(), stderr);
}

}  // namespace weir
