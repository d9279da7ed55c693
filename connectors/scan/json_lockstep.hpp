// The operations that read JSON rows in lockstep (row_set.hpp). The rows must be UTF-8. Each must be followed by a control character that
// matches no expected bytes, which replaces bounds checks, and by usual_json::kPadding readable bytes.
//
// Escaped characters are found as in Langdale and Lemire, "Parsing gigabytes of JSON per second".
#pragma once

#include <utility>

#include <weir/connectors/json_skipping.hpp>
#include <weir/connectors/json_usual.hpp>
#include <weir/connectors/row_set.hpp>

namespace weir {

/// The bytes that stand before a value, or the last of them.
struct JsonStretch {
  const char* bytes;   // 32 can be read there
  std::uint32_t size;  // up to 32
  std::uint32_t lead;  // bytes from a cursor to the stretch
};

/// Each function takes a set of rows, and returns those that continue with the expected bytes and then a value of its kind. Only their
/// cursors advance, to the end of the value. If many rows may not match, filter them with matching() first.
template <class Masks>
class JsonLockstep {
 public:
  JsonLockstep(RowCursors& cursors, JsonStretch stretch) : cursors_(&cursors), stretch_(stretch) {}

  const char* end_of(std::size_t row) const { return cursors_->end[row]; }

  // These three move no cursor.

  RowSet matching(RowSet rows) const {
    return rows_where(rows, [*this](std::size_t row) { return matches(cursors_->at[row]); });
  }
  RowSet ending(RowSet rows) const {
    return rows & ~for_values(rows, [*this](const char* at, std::size_t row) { return at == cursors_->end[row]; });
  }
  /// Whether or not they have the stretch.
  RowSet quoted(RowSet rows) const {
    return rows_where(rows, [*this](std::size_t row) { return cursors_->at[row][value_offset()] == '"'; });
  }

  /// `read(at, row)` returns the end of the value, or null.
  template <class Read>
  RowSet read_values(RowSet rows, Read read) const {
    return rows & ~for_values(rows, [cursors = cursors_, read](const char* at, std::size_t row) {
             const char* const behind = read(at, row);
             if (behind != nullptr) cursors->at[row] = behind;
             return behind != nullptr;
           });
  }
  RowSet skip_nulls(RowSet rows) const {
    rows = rows_where(rows, [*this](std::size_t row) { return std::memcmp(cursors_->at[row] + value_offset(), "null", 4) == 0; });
    return read_values(rows, [](const char* at, std::size_t) { return at + 4; });
  }

  RowSet skip_texts(RowSet rows) const {
    ByRow<const char*> begins;
    const Texts found = find_texts(rows, begins);
    const RowSet right = rows_where(found.escaped, [cursors = cursors_](std::size_t row) { return pass_escapes(cursors->at[row]); });
    go_back(found.escaped & ~right, begins);
    return found.plain | right;
  }

  /// Leaves texts with a \u. Those with other escapes are written into `room`, which is as large as all rows and one padding.
  RowSet read_texts(RowSet rows, RowTexts& texts, char* room) const {
    const Texts found = find_texts(rows, texts.begin);
    for_rows(found.plain, [&, cursors = cursors_](std::size_t row) { texts.end[row] = cursors->at[row] - 1; });
    RowSet failed = 0;
    for_rows(found.escaped, [&, cursors = cursors_](std::size_t row) {
      const char* from = texts.begin[row];
      char* to = room;
      if (!unescape(from, to)) {
        failed |= only_row(row);
        return;
      }
      cursors->at[row] = from;
      texts.begin[row] = std::exchange(room, to);
      texts.end[row] = to;
    });
    go_back(failed, texts.begin);
    return found.plain | (found.escaped & ~failed);
  }

  /// For a row alone: the end of the text that begins at `at`, or null.
  static const char* behind_text(const char* at) {
    if (*at != '"') return nullptr;
    at = first_stop(at + 1) + 1;
    return at[-1] == '"' || pass_escapes(at) ? at : nullptr;
  }

 private:
  struct Texts {
    RowSet plain;
    RowSet escaped;  // that have a backslash or a control character
  };

  // With bit 1 flipped a quote comes right after the control characters, and with bit 7 these are the least.
  static constexpr signed char kBehindQuote = -128 + 0x21;
  static constexpr signed char kFlip = -128 + 2;

  /// Quotes, backslashes and control characters.
  static std::uint64_t stops_at(const char* at) { return Masks::below_or_equal(at, kBehindQuote, kFlip, '\\'); }
  /// Before the first of them, and 64 at most.
  static std::size_t plain_bytes(const char* at) { return Masks::first_below_or_equal(at, kBehindQuote, kFlip, '\\'); }
  static const char* first_stop(const char* at) {
    std::size_t plain = plain_bytes(at);
    while (plain == kMaskBytes) plain = plain_bytes(at += kMaskBytes);
    return at + plain;
  }

  std::size_t value_offset() const { return std::size_t{stretch_.lead} + stretch_.size; }
  bool matches(const char* cursor) const { return Masks::same(cursor + stretch_.lead, stretch_.bytes, stretch_.size); }

  /// Returns the rows that lack the stretch, or whose value `take(at, row)` refuses.
  template <class Take>
  RowSet for_values(RowSet rows, Take take) const {
    const JsonLockstep self = *this;  // in registers
    RowSet failed = 0;
    for (; rows != 0; rows &= rows - 1) {
      const std::size_t row = first_row(rows);
      const char* const cursor = self.cursors_->at[row];
      if (!self.matches(cursor) || !take(cursor + self.value_offset(), row)) [[unlikely]]
        failed |= only_row(row);
    }
    return failed;
  }

  /// Moves the cursor of each text after its first stop.
  Texts find_texts(RowSet rows, ByRow<const char*>& begins) const {
    RowCursors& cursors = *cursors_;
    RowSet plain = 0;
    rows &= ~for_values(rows, [&](const char* at, std::size_t row) {
      if (*at != '"') return false;
      const char* const stop = at + 1 + plain_bytes(at + 1);
      begins[row] = at + 1;
      cursors.at[row] = stop + 1;
      plain |= RowSet{*stop == '"'} << row;
      return true;
    });
    plain |= rows_where(rows & ~plain, [&](std::size_t row) {
      const char* const stop = first_stop(cursors.at[row] - 1);
      cursors.at[row] = stop + 1;
      return *stop == '"';
    });
    return {plain, rows & ~plain};
  }

  void go_back(RowSet rows, const ByRow<const char*>& begins) const {
    for_rows(rows, [&](std::size_t row) { cursors_->at[row] = begins[row] - 1 - value_offset(); });
  }

  /// Goes from behind a stop to behind the closing quote, if all escapes on the way are right.
  static bool pass_escapes(const char*& cursor) {
    static constexpr CharacterSet kCommonEscapes(R"("\/fnrt)");
    constexpr std::uint64_t kEven = 0x5555555555555555;
    std::uint64_t carry = 0;  // the first byte is escaped
    for (const char* at = cursor - 1;; at += kMaskBytes) {
      const std::uint64_t backslashes = Masks::equal(at, '\\') & ~carry;
      const std::uint64_t behind = backslashes << 1 | carry;
      std::uint64_t even_runs = 0;  // a sum clears the runs that begin at odd places
      carry = __builtin_add_overflow(backslashes & ~behind & ~kEven, backslashes, &even_runs) ? 1 : 0;
      const std::uint64_t escaped = (even_runs << 1 ^ kEven) & behind;
      const std::uint64_t ends = Masks::below(at, kBehindQuote, kFlip) & ~escaped;
      for (std::uint64_t rare = escaped & up_to_first(ends) & ~Masks::among(at, kCommonEscapes); rare != 0; rare &= rare - 1) {
        if (!json_skipping::is_escape(at + Masks::lowest(rare))) return false;
      }
      if (ends == 0) continue;
      cursor = at + Masks::lowest(ends) + 1;
      return cursor[-1] == '"';
    }
  }

  /// Copies a text up to its closing quote, and goes behind that. Writes up to 64 bytes more.
  static bool unescape(const char*& from, char*& to) {
    for (;;) {
      const char* const block = from;
      Masks::copy(from, to);
      for (std::uint64_t stops = stops_at(block); stops != 0;) {
        const std::size_t place = Masks::lowest(stops);
        to += block + place - from;
        from = block + place + 1;
        if (block[place] != '\\') return block[place] == '"';
        const char meant = usual_json::unescaped(*from++);
        if (meant == '\0') return false;
        *to++ = meant;
        Masks::copy(from, to);
        stops &= ~(std::uint64_t{3} << place);
      }
      const std::ptrdiff_t left = std::max<std::ptrdiff_t>(block + kMaskBytes - from, 0);
      from += left;
      to += left;
    }
  }

  RowCursors* cursors_;
  JsonStretch stretch_;
};

}  // namespace weir
