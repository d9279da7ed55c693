#include <weir/connectors/rotated_names.hpp>

#include <weir/encoding/ascii.hpp>

namespace weir {
namespace {

/// A number, date or time after a separator.
bool is_rotation_mark(std::string_view mark) {
  return mark.size() > 1 && std::string_view("._-").find(mark[0]) != std::string_view::npos && ascii::is_digit(mark[1]) &&
         mark.find_first_not_of("0123456789._-:T") == std::string_view::npos;
}

}  // namespace

std::vector<std::string> names_before_rotation(std::string_view name) {
  std::vector<std::string> names;
  const std::size_t dot = name.rfind('.');
  for (std::size_t at = 1; at < name.size(); ++at) {
    const std::string before(name.substr(0, at));
    if (is_rotation_mark(name.substr(at)) || name.substr(at) == ".old") names.push_back(before);
    else if (dot != std::string_view::npos && at < dot && is_rotation_mark(name.substr(at, dot - at)))
      names.push_back(before + std::string(name.substr(dot)));
  }
  return names;
}

}  // namespace weir
