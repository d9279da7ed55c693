#include <weir/rows/url.hpp>

#include <algorithm>

#include <weir/base/parse_whole.hpp>
#include <weir/encoding/percent.hpp>
#include <weir/rows/characters.hpp>

namespace weir::rows {

namespace {

/// Takes the first `mark` and what follows it off the end, and returns what follows.
std::optional<std::string_view> cut_url_at(std::string_view& text, char mark) {
  const std::size_t at = text.find(mark);
  if (at == std::string_view::npos) return std::nullopt;
  const std::string_view rest = text.substr(at + 1);
  text = text.substr(0, at);
  return rest;
}

/// Takes an authority without its user information. Returns nullopt if the port is not a number.
std::optional<std::string_view> host_before_port(std::string_view text) {
  std::size_t end = text.find(text.starts_with('[') ? ']' : ':');
  if (end == std::string_view::npos) return text.starts_with('[') ? std::nullopt : std::optional(text);
  if (text[end] == ']') ++end;
  const std::string_view port = text.substr(end);
  if (port.empty() || port == ":") return text.substr(0, end);
  const auto number = parse_whole<int>(port.substr(1));
  const bool is_number = port[0] == ':' && number && *number >= -1;
  return is_number ? std::optional(text.substr(0, end)) : std::nullopt;
}

}  // namespace

std::optional<std::string_view> part_of_url(std::string_view url, std::string_view part) {
  std::string_view rest = characters::trimmed(url);
  std::string_view protocol;
  for (const std::string_view known : {"https:", "http:", "ftp:", "file:", "mailto:"}) {
    if (characters::starts_without_case(rest, known)) protocol = known.substr(0, known.size() - 1);
  }
  if (protocol.empty()) return std::nullopt;
  rest.remove_prefix(protocol.size() + 1);
  const std::optional<std::string_view> reference = cut_url_at(rest, '#');
  std::optional<std::string_view> authority;
  std::optional<std::string_view> user;
  std::optional<std::string_view> host = "";
  if (rest.starts_with("//") && !rest.starts_with("////")) {
    authority = rest.substr(2, rest.find_first_of("/?", 2) - 2);
    rest.remove_prefix(2 + authority->size());
    const std::size_t at = authority->find('@');
    if (at == authority->rfind('@')) {
      if (at != std::string_view::npos) user = authority->substr(0, at);
      host = host_before_port(user ? authority->substr(at + 1) : *authority);
    }
  }
  if (!host) return std::nullopt;
  if (part == "HOST") return host;
  if (part == "FILE") return rest;
  const std::optional<std::string_view> query = cut_url_at(rest, '?');
  if (part == "PATH") return rest;
  if (part == "PROTOCOL") return protocol;
  return part == "QUERY" ? query : part == "REF" ? reference : part == "AUTHORITY" ? authority : part == "USERINFO" ? user : std::nullopt;
}

std::optional<std::string_view> value_in_query(std::string_view query, std::string_view key) {
  for (std::optional<std::string_view> rest = query; rest;) {
    std::string_view pair = *rest;
    rest = cut_url_at(pair, '&');
    if (pair.starts_with(key) && pair.substr(key.size()).starts_with('=')) return pair.substr(key.size() + 1);
  }
  return std::nullopt;
}

void append_url_encoded(std::string& out, std::string_view text) {
  for (const char c : text) {
    if (characters::is_letter(c) || characters::is_digit(c) || c == '.' || c == '-' || c == '*' || c == '_') out += c;
    else if (c == ' ') out += '+';
    else append_percent_escape(out, c);
  }
}

bool append_url_decoded(std::string& out, std::string_view text) {
  for (std::size_t at = 0; (at = text.find('%', at)) != std::string_view::npos; ++at) {
    if (!starts_with_percent_escape(text.substr(at))) return false;
  }
  characters::append_valid(out, percent_decoded(text, PlusSign::Space));
  return true;
}

}  // namespace weir::rows
