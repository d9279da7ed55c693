#include <weir/rows/sort_key.hpp>

#include <array>
#include <bit>
#include <cmath>
#include <limits>

namespace weir::rows {
namespace {

constexpr std::uint64_t kSignBit = std::uint64_t{1} << 63;

void append_sorted_word(std::uint64_t word, std::string& out) {
  const auto bytes = std::bit_cast<std::array<char, sizeof word>>(__builtin_bswap64(word));
  out.append(bytes.data(), bytes.size());
}

void append_sorted_real(double number, std::string& out) {
  if (std::isnan(number)) number = std::numeric_limits<double>::quiet_NaN();
  const auto bits = std::bit_cast<std::uint64_t>(number == 0 ? 0.0 : number);
  append_sorted_word((bits & kSignBit) != 0 ? ~bits : bits | kSignBit, out);
}

void append_sorted_text(std::string_view text, std::string& out) {
  for (std::size_t zero = text.find('\0'); zero != std::string_view::npos; zero = text.find('\0')) {
    out.append(text.substr(0, zero + 1)).push_back('\xff');
    text.remove_prefix(zero + 1);
  }
  out.append(text).append(2, '\0');
}

void append_sorted_value(const Vector& vector, std::size_t row, std::string& out) {
  switch (vector.storage()) {
    case Storage::Float: return append_sorted_real(vector.values<float>()[row], out);
    case Storage::Double: return append_sorted_real(vector.values<double>()[row], out);
    case Storage::Text: return append_sorted_text(vector.values<Text>()[row], out);
    case Storage::Row:
      for (const VectorPtr& field : vector.children()) append_sort_key(*field, row, out);
      return;
    case Storage::List:
      for (std::uint32_t i = vector.begin_of(row); i < vector.end_of(row); ++i) append_sort_key(vector.child(), i, out += '\1');
      return out.push_back('\0');
    case Storage::Int128:
      append_sorted_word(static_cast<std::uint64_t>(vector.integer(row) >> 64) ^ kSignBit, out);
      return append_sorted_word(static_cast<std::uint64_t>(vector.integer(row)), out);
    default: return append_sorted_word(static_cast<std::uint64_t>(vector.integer(row)) ^ kSignBit, out);
  }
}

}  // namespace

void append_sort_key(const Vector& vector, std::size_t row, std::string& out) {
  out += vector.is_null(row) ? '\0' : '\1';
  if (!vector.is_null(row)) append_sorted_value(vector, row, out);
}

void append_sort_key(const Vectors& columns, std::span<const SortColumn> order, std::size_t row, std::string& out) {
  for (const SortColumn& by : order) {
    const Vector& column = *columns[by.column];
    if (column.is_null(row)) {
      out += by.nulls_last ? '\2' : '\0';
      continue;
    }
    out += '\1';
    if (column.storage() == Storage::Int64) {  // the fast path for times, counts and prices
      const std::uint64_t word = static_cast<std::uint64_t>(column.values<std::int64_t>()[row]) ^ kSignBit;
      append_sorted_word(by.descending ? ~word : word, out);
      continue;
    }
    const std::size_t begin = out.size();
    append_sorted_value(column, row, out);
    if (!by.descending) continue;
    for (char& byte : std::span(out).subspan(begin)) byte = static_cast<char>(~byte);
  }
}

}  // namespace weir::rows
