#include <weir/objects/object_names.hpp>

#include <random>

#include <weir/base/hex.hpp>

namespace weir {

bool is_hidden_name(std::string_view name) {
  return name.starts_with('.') || (name.starts_with('_') && name.find('=') == std::string_view::npos) || name.ends_with("._COPYING_");
}

bool is_visible_path(std::string_view path) {
  while (true) {
    const std::string_view part = path.substr(0, path.find('/'));
    if (part.empty() || is_hidden_name(part)) return false;
    if (part.size() == path.size()) return true;
    path.remove_prefix(part.size() + 1);
  }
}

std::string random_name() {
  std::random_device random;
  std::string name(16, '0');
  for (char& digit : name) digit = kHexDigits[random() % kHexDigits.size()];
  return name;
}

}  // namespace weir
