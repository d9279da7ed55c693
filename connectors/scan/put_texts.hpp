// Constructing a string branches unpredictably on its length, so the strings of a set of rows (row_set.hpp) are constructed in groups of
// similar length. The 128 bytes after each string must be readable.
#pragma once

#include <string>
#include <string_view>

#include <weir/connectors/byte_masks.hpp>
#include <weir/connectors/row_set.hpp>
#include <weir/record/short_strings.hpp>

namespace weir {

/// Values of one type, a `stride` of bytes apart.
struct ValuesByRow {
  std::byte* first;
  std::size_t stride;

  void* operator[](std::size_t row) const { return first + row * stride; }
};

namespace detail {

inline RowSet rows_up_to(std::size_t bytes, RowSet rows, const RowTexts& texts) {
  return rows_where(rows, [&](std::size_t row) { return texts[row].size() <= bytes; });
}

}  // namespace detail

/// Into values that are a Text.
template <class Masks>
void put_texts(RowSet rows, const RowTexts& texts, ValuesByRow values) {
  constexpr std::size_t kStepBytes = 2 * kMaskBytes;
  const RowSet inside = detail::rows_up_to(Text::kInside, rows, texts);
  for_rows(inside, [&](std::size_t row) {
    *static_cast<Text*>(values[row]) = Text::inside(texts[row].data(), static_cast<std::uint32_t>(texts[row].size()));
  });
  for_rows(rows & ~inside, [&](std::size_t row) {
    const std::string_view text = texts[row];
    Text& value = *static_cast<Text*>(values[row]);
    if (text.size() <= Text::kInside) __builtin_unreachable();
    char* const to = Text::room(text.size() + kStepBytes);
    if (to == nullptr) [[unlikely]] {
      value = text;
      return;
    }
    for (std::size_t done = 0; done < text.size(); done += kStepBytes) {
      Masks::copy(text.data() + done, to + done);
      Masks::copy(text.data() + done + kMaskBytes, to + done + kMaskBytes);
    }
    value = Text::written(to, text.size());
  });
}

/// Into values that are a std::string.
inline void put_strings(RowSet rows, const RowTexts& texts, ValuesByRow values) {
  constexpr std::array<std::size_t, 5> kClasses = {kShortStringBytes, 31, 64, 128, SIZE_MAX};  // bytes; those of memcpy in glibc
  for (const auto* most = kClasses.begin(); rows != 0; ++most) {
    const RowSet alike = detail::rows_up_to(*most, rows, texts);
    for_rows(alike, [&](std::size_t row) { assign_padded(*static_cast<std::string*>(values[row]), texts[row]); });
    rows &= ~alike;
  }
}

}  // namespace weir
