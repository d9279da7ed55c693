#include <weir/node/script_bundle.hpp>

#include <algorithm>
#include <charconv>

namespace weir {
namespace {

constexpr std::string_view kScriptMagic = "-- weir script ";
constexpr std::string_view kScriptFormat = "1";

std::string script_field(const std::string& name, std::string value) {
  std::ranges::replace_if(value, [](char c) { return static_cast<unsigned char>(c) < ' '; }, ' ');
  return "-- " + name + ": " + value + "\n";
}

}  // namespace

std::string to_bytes(const ScriptBundle& bundle) {
  return std::string(kScriptMagic).append(kScriptFormat) + "\n" + script_field("job", bundle.job) + script_field("file", bundle.file) +
         script_field("time zone", bundle.time_zone) + script_field("number", std::to_string(bundle.number)) + "\n" + bundle.text;
}

bool is_script_bundle(std::string_view bytes) { return bytes.starts_with(kScriptMagic); }

Result<ScriptBundle> script_bundle_of(std::string_view bytes) {
  const Error damaged{"is a script with a damaged head; submit it again"};
  const std::size_t head_end = bytes.find("\n\n");
  if (!is_script_bundle(bytes) || head_end == std::string_view::npos) return damaged;
  const std::string_view head = bytes.substr(0, head_end + 1);
  if (head.substr(kScriptMagic.size(), head.find('\n') - kScriptMagic.size()) != kScriptFormat) {
    return Error{"is a script that a newer Weir has packed; submit it with the node's Weir"};
  }
  const auto field = [&](const std::string& name) {
    const std::string label = "\n-- " + name + ": ";
    const std::size_t at = head.find(label);
    const std::string_view rest = at == std::string_view::npos ? "" : head.substr(at + label.size());
    return std::string(rest.substr(0, rest.find('\n')));
  };
  ScriptBundle bundle{.job = field("job"), .file = field("file"), .time_zone = field("time zone")};
  const std::string number = field("number");
  const bool counted = std::from_chars(number.data(), number.data() + number.size(), bundle.number).ec == std::errc{};
  if (!counted || bundle.job.empty() || bundle.time_zone.empty()) return damaged;
  bundle.text = bytes.substr(head_end + 2);
  return bundle;
}

}  // namespace weir
