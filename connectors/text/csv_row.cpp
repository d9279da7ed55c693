#include <weir/connectors/csv_row.hpp>

#include <weir/connectors/csv_syntax.hpp>

namespace weir {

std::size_t CsvRule::find_end(std::string_view bytes) {
  static_assert(static_cast<int>(State::QuoteInQuoted) == static_cast<int>(CsvRowEnds::State::BehindQuote));
  CsvRowEnds ends({.delimiter = delimiter_}, static_cast<CsvRowEnds::State>(state_), lines_);
  const std::size_t end = ends.row_end(bytes);
  state_ = static_cast<State>(ends.state());
  lines_ = ends.lines();
  return end;
}

std::optional<CsvField> CsvFields::next_quoted() {
  static constexpr CsvSyntax kRfc4180;
  const auto find = [](const char* from, const char* end, char c) {
    const void* const found = std::memchr(from, c, static_cast<std::size_t>(end - from));
    return found != nullptr ? static_cast<const char*>(found) : end;
  };
  const std::size_t begin = at_;
  const CsvText quoted = csv_quoted(row_.substr(begin + 1), kRfc4180, scratch_, find);
  const std::size_t behind = static_cast<std::size_t>(quoted.stop - row_.data()) + 1;
  if (behind > row_.size()) return fail(CsvRowFault::OpenQuote, begin);
  if (behind < row_.size() && row_[behind] != delimiter_) return fail(CsvRowFault::TextAfterQuote, behind);
  at_ = behind + 1;
  return CsvField{quoted.text, begin, true};
}

std::optional<CsvField> CsvFields::fail(CsvRowFault fault, std::size_t at) {
  fault_ = fault;
  fault_at_ = at;
  at_ = row_.size() + 1;
  return std::nullopt;
}

namespace {

/// Whether the text has a character that it may only have in quotes. Sixteen are looked at together where the machine can.
bool needs_quotes(std::string_view text, char delimiter) {
#ifdef __SSE2__
  if (text.size() >= 16) {
    const auto found = [&](const char* at) {
      const __m128i bytes = _mm_loadu_si128(reinterpret_cast<const __m128i*>(at));
      const auto equal = [&](char c) { return _mm_cmpeq_epi8(bytes, _mm_set1_epi8(c)); };
      return _mm_movemask_epi8(_mm_or_si128(_mm_or_si128(equal(delimiter), equal('"')), _mm_or_si128(equal('\n'), equal('\r')))) != 0;
    };
    const char* const last = text.data() + text.size() - 16;
    for (const char* at = text.data(); at < last; at += 16) {
      if (found(at)) return true;
    }
    return found(last);
  }
#endif
  bool found = false;
  for (const char c : text) found |= c == delimiter || c == '"' || c == '\n' || c == '\r';
  return found;
}

}  // namespace

void append_csv_text(std::string& out, std::string_view text, char delimiter) {
  const bool is_mark = text.starts_with("\xEF\xBB\xBF");  // unquoted it would be taken for a byte order mark
  if (!is_mark && !needs_quotes(text, delimiter)) {
    out += text;
    return;
  }
  out += '"';
  for (std::size_t from = 0;;) {
    const std::size_t found = text.find('"', from);
    out += text.substr(from, found - from);
    if (found == std::string_view::npos) break;
    out += "\"\"";
    from = found + 1;
  }
  out += '"';
}

}  // namespace weir
