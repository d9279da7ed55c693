#include <weir/connectors/csv_row.hpp>

#include <algorithm>

namespace weir {

std::size_t CsvRule::find_end(std::string_view bytes) {
  if (state_ == State::RowBegin) {
    state_ = State::FieldBegin;
    lines_ = 1;
  }
  for (std::size_t i = 0; i < bytes.size();) {
    const char c = bytes[i];
    switch (state_) {
      case State::RowBegin:
      case State::FieldBegin:
        state_ = c == '"' ? State::Quoted : State::Plain;
        if (c == '"') ++i;
        break;
      case State::Quoted: {
        const std::size_t quote = std::min(bytes.find('"', i), bytes.size());
        lines_ += static_cast<std::uint64_t>(
            std::count(bytes.begin() + static_cast<std::ptrdiff_t>(i),
                       bytes.begin() + static_cast<std::ptrdiff_t>(quote), '\n'));
        if (quote == bytes.size()) return std::string_view::npos;
        state_ = State::QuoteInQuoted;
        i = quote + 1;
        break;
      }
      case State::QuoteInQuoted:
        // Doubled, or the closing one; whatever follows that is for the reader of the row to refuse.
        state_ = c == '"' ? State::Quoted : State::Plain;
        if (c == '"') ++i;
        break;
      case State::Plain:
        while (i < bytes.size() && bytes[i] != delimiter_ && bytes[i] != '\n') ++i;
        if (i == bytes.size()) return std::string_view::npos;
        state_ = bytes[i++] == '\n' ? State::RowBegin : State::FieldBegin;
        if (state_ == State::RowBegin) return i;
        break;
    }
  }
  return std::string_view::npos;
}

std::optional<CsvField> CsvFields::next_quoted() {
  const std::size_t begin = at_;
  std::size_t from = begin + 1;
  bool doubled = false;
  for (;;) {
    const std::size_t quote = row_.find('"', from);
    if (quote == std::string_view::npos) return fail(CsvRowFault::OpenQuote, begin);
    const bool doubles = quote + 1 < row_.size() && row_[quote + 1] == '"';
    if (!doubles && !doubled) {
      from = quote + 1;
      break;
    }
    if (!doubled) scratch_.clear();
    doubled = true;
    const std::size_t text_begin = from;
    scratch_.append(row_.substr(text_begin, quote - text_begin + (doubles ? 1 : 0)));
    from = quote + (doubles ? 2 : 1);
    if (!doubles) break;
  }
  if (from < row_.size() && row_[from] != delimiter_)
    return fail(CsvRowFault::TextAfterQuote, from);
  at_ = from + 1;
  if (doubled) return CsvField{scratch_, begin, true};
  return CsvField{row_.substr(begin + 1, from - begin - 2), begin, true};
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
