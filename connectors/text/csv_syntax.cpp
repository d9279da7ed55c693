#include <weir/connectors/csv_syntax.hpp>

#include <algorithm>
#include <utility>

namespace weir {

std::size_t CsvRowEnds::row_end(std::string_view bytes) {
  if (state_ == State::RowBegin) {
    if (const std::size_t end = fast_row_end(bytes); end != std::string_view::npos) return end + 1;
    lines_ = 1;
    state_ = syntax_.has_comments ? State::Blanks : State::FieldBegin;
  }
  for (std::size_t at = pass_text(bytes, 0); at < bytes.size(); at = pass_text(bytes, at + 1)) {
    state_ = after(bytes[at]);
    if (state_ == State::RowBegin) return at + 1;
    if (bytes[at] == '\n') ++lines_;
  }
  return std::string_view::npos;
}

bool CsvRowEnds::blank(std::string_view text) const {
  if (!syntax_.has_comments) return false;
  const std::size_t first = text.find_first_not_of(' ');
  return first == std::string_view::npos || text[first] == '#';
}

/// Nearly all rows: each quote that opens follows a delimiter and is closed, and nothing is escaped. The index of such a row's LF, or npos.
std::size_t CsvRowEnds::fast_row_end(std::string_view bytes) {
  constexpr std::size_t kNone = std::string_view::npos;
  lines_ = 1;
  std::size_t end = bytes.find('\n');
  for (std::size_t at = 0; syntax_.quote && end != kNone;) {
    const std::size_t opening = bytes.substr(0, end).find(*syntax_.quote, at);
    if (opening == kNone) break;
    if (opening > 0 && bytes[opening - 1] != syntax_.delimiter && bytes[opening - 1] != syntax_.quote) return kNone;
    const bool is_one_line = syntax_.has_comments || syntax_.escape;  // a quote may then be none, and the search for its partner in vain
    const std::size_t closing = bytes.substr(0, is_one_line ? end : kNone).find(*syntax_.quote, opening + 1);
    if (closing == kNone) return kNone;
    for (; end < closing; end = bytes.find('\n', end + 1)) ++lines_;
    at = closing + 1;
  }
  return end != kNone && syntax_.escape && bytes.substr(0, end).find(*syntax_.escape) != kNone ? kNone : end;
}

/// Skips the bytes within a field that cannot change the state. Returns the index of the next that may.
std::size_t CsvRowEnds::pass_text(std::string_view bytes, std::size_t at) {
  if (syntax_.escape) return at;
  if (state_ == State::Quoted) {
    const std::string_view text = bytes.substr(at, bytes.find(*syntax_.quote, at) - at);
    lines_ += static_cast<std::uint64_t>(std::ranges::count(text, '\n'));
    return at + text.size();
  }
  if (state_ == State::Plain) {
    while (at < bytes.size() && bytes[at] != syntax_.delimiter && bytes[at] != '\n') ++at;
  }
  return at;
}

CsvRowEnds::State CsvRowEnds::after(char c) {
  if (std::exchange(is_escaped_, false)) return state_;
  if (state_ == State::Comment) return c == '\n' ? State::RowBegin : state_;
  if (state_ == State::Blanks && (c == ' ' || c == '#')) return c == '#' ? State::Comment : state_;
  if (c == syntax_.quote && state_ != State::Plain) return state_ == State::Quoted ? State::BehindQuote : State::Quoted;
  is_escaped_ = c == syntax_.escape;
  if (state_ == State::Quoted) return state_;
  if (c == '\n') return State::RowBegin;
  const bool is_trimmed = syntax_.trims && state_ != State::Plain && static_cast<unsigned char>(c) <= ' ';
  return c == syntax_.delimiter || is_trimmed ? State::FieldBegin : State::Plain;
}

CsvText csv_unescaped(std::string_view rest, char stop, const CsvSyntax& syntax, std::string& scratch) {
  constexpr std::size_t kReadableBytes = 96;
  if (scratch.size() < rest.size() + kReadableBytes) scratch.resize(rest.size() + kReadableBytes);
  const char escape = syntax.escape.value_or(stop);
  const char* at = rest.data();
  const char* const end = at + rest.size();
  char* to = scratch.data();
  while (true) {
    const std::string_view ahead(at, end);
    const char* const found = escape == stop ? at + std::min(ahead.find(stop), ahead.size())
                                             : std::find_if(at, end, [&](char c) { return c == stop || c == escape; });
    to = std::copy(at, found, to);
    const bool is_last = end - found < 2;
    if (found == end || (*found == stop && (stop != syntax.quote || is_last || found[1] != stop))) return {{scratch.data(), to}, found};
    at = is_last ? end : found + 2;
    const std::size_t letter = *found == stop || is_last ? std::string_view::npos : std::string_view("0nrt").find(found[1]);
    *to++ = letter == std::string_view::npos ? at[-1] : std::string_view("\0\n\r\t", 4)[letter];
  }
}

}  // namespace weir
