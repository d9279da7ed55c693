#include <weir/mysql/json_patch.hpp>

#include <algorithm>
#include <vector>

#include <weir/base/parse_whole.hpp>
#include <weir/encoding/utf8.hpp>
#include <weir/mysql/binary_json.hpp>
#include <weir/mysql/event_bytes.hpp>
#include <weir/mysql/gtid_set.hpp>

namespace weir::mysql::binlog {
namespace {

enum class JsonOperation : std::uint8_t { Replace, Insert, Remove };

/// Removes a quoted string from the text, and returns its contents. MySQL escapes no character beyond U+001F by its number.
std::string take_json_string(std::string_view& text) {
  constexpr std::string_view kEscapes = "b\bf\fn\nr\rt\t";
  EventBytes in{text.substr(1)};
  std::string contents;
  for (char next = in.take(1).front(); next != '"'; next = in.take(1).front()) {
    if (next != '\\') contents += next;
    else if (next = in.take(1).front(); next == 'u') append_utf8(contents, parse_whole<std::uint16_t>(in.take(4), 16).value_or(0));
    else contents += kEscapes.find(next) == std::string_view::npos ? next : kEscapes[kEscapes.find(next) | 1];
  }
  text = in.rest;
  return contents;
}

/// The members of an object or the elements of an array, without the separators.
std::vector<std::string> json_parts(std::string_view container) {
  std::vector<std::string> parts;
  std::string_view rest = container.substr(1, container.size() - 2);
  while (!rest.empty()) {
    const std::string_view part = rest;
    for (int depth = 0; !rest.empty() && (depth > 0 || rest.front() != ',');) {
      depth += rest.front() == '{' || rest.front() == '[' ? 1 : rest.front() == '}' || rest.front() == ']' ? -1 : 0;
      if (rest.front() == '"') take_json_string(rest);
      else rest.remove_prefix(1);
    }
    parts.emplace_back(part.substr(0, part.size() - rest.size()));
    rest.remove_prefix(std::min<std::size_t>(2, rest.size()));
  }
  return parts;
}

/// A step of a path, within the parts of a container.
struct JsonPlace {
  std::size_t index = 0;
  bool exists = false;
  std::string prefix = {};  // of the value in its part: a member's name
};

/// MySQL keeps the members of an object sorted by the length of their names, and then by their bytes.
JsonPlace take_member(std::string_view& path, const std::vector<std::string>& members) {
  path.remove_prefix(1);
  const std::string_view written = path;
  const std::size_t plain = std::min(path.find_first_of(".["), path.size());
  const std::string name =
      path.starts_with('"') ? take_json_string(path) : std::string(std::exchange(path, path.substr(plain)).substr(0, plain));
  const std::string quoted = written.starts_with('"') ? std::string(written.substr(0, written.size() - path.size())) : '"' + name + '"';
  for (std::size_t index = 0; index < members.size(); ++index) {
    std::string_view member = members[index];
    const std::string other = take_json_string(member);
    if (other == name) return {index, true, members[index].substr(0, members[index].size() - member.size() + 2)};
    if (std::pair(other.size(), other) > std::pair(name.size(), name)) return {index, false, quoted + ": "};
  }
  return {members.size(), false, quoted + ": "};
}

JsonPlace take_element(std::string_view& path, std::size_t elements) {
  path.remove_prefix(1);
  const std::string_view index = take_until(path, ']');
  const bool is_from_end = index.starts_with("last");
  const std::size_t number =
      parse_whole<std::size_t>(is_from_end ? index.substr(std::min<std::size_t>(5, index.size())) : index).value_or(0);
  if (number >= elements) return {is_from_end ? 0 : elements};
  return {is_from_end ? elements - 1 - number : number, true};
}

std::string patched_value(const std::string& text, std::string_view path, JsonOperation operation, const std::string& value) {
  if (path.empty()) return value;
  const bool is_object = text.starts_with('{');
  if (path.front() == '[' && !text.starts_with('[')) {  // a value counts as an array of itself
    take_element(path, 1);
    return patched_value(text, path, operation, value);
  }
  if (text.size() < 2 || is_object != (path.front() == '.')) fail_malformed("a partial update does not match its JSON value");
  std::vector<std::string> parts = json_parts(text);
  const auto [index, exists, prefix] = is_object ? take_member(path, parts) : take_element(path, parts.size());
  const auto place = parts.begin() + static_cast<std::ptrdiff_t>(index);
  if (path.empty() && operation == JsonOperation::Insert && !(is_object && exists)) parts.insert(place, prefix + value);
  else if (!exists) fail_malformed("a partial update names a missing part of its JSON value");
  else if (path.empty() && operation == JsonOperation::Remove) parts.erase(place);
  else *place = prefix + patched_value(place->substr(std::min(prefix.size(), place->size())), path, operation, value);
  std::string patched(1, text.front());
  for (const std::string& part : parts) patched.append(patched.size() > 1 ? ", " : "").append(part);
  return patched + text.back();
}

}  // namespace

std::string patched_json(std::string text, std::string_view differences) {
  constexpr std::ptrdiff_t kMostSteps = 1000;  // far more than the depth of 100 that MySQL allows; it limits the recursion
  for (EventBytes in{differences}; !in.rest.empty();) {
    const auto operation = static_cast<JsonOperation>(in.byte());
    const std::string_view path = in.take(in.length());
    if (operation > JsonOperation::Remove || !path.starts_with('$') || std::ranges::count(path, '[') > kMostSteps)
      fail_malformed("a partial update of a JSON value is invalid");
    std::string value;
    if (operation != JsonOperation::Remove) append_binary_json(value, in.take(in.length()));
    text = patched_value(text, path.substr(1), operation, value);
  }
  return text;
}

}  // namespace weir::mysql::binlog
