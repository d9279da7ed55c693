#include <weir/connectors/csv_cells.hpp>

#include <algorithm>

#include <weir/connectors/byte_masks.hpp>

namespace weir {

/// Follows the quotes of a row from block to block.
class CsvQuoting {
 public:
  /// Returns the bytes within quotes. `borders` are the delimiters and line ends.
  template <class Masks>
  std::uint64_t next(std::uint64_t quotes, std::uint64_t borders) {
    const std::uint64_t inside = Masks::prefix_xor(quotes) ^ was_inside_;
    const std::uint64_t closing = quotes & ~inside;
    const std::uint64_t behind_closing = closing << 1 | was_closing_;
    const std::uint64_t neighbours = quotes | borders;  // all that may stand on the outer side of a quote
    misplaced_ = (quotes & inside & ~(neighbours << 1 | was_neighbour_)) | (behind_closing & ~neighbours);
    doubled_ = quotes & behind_closing;
    was_inside_ = 0 - (inside >> 63);
    was_closing_ = closing >> 63;
    was_neighbour_ = neighbours >> 63;
    return inside;
  }
  /// For a block before the first quote.
  void pass(std::uint64_t borders) { was_neighbour_ = borders >> 63; }
  std::uint64_t misplaced() const { return misplaced_; }
  std::uint64_t doubled() const { return doubled_; }

 private:
  std::uint64_t was_inside_ = 0;  // these three: of the last byte of the block before
  std::uint64_t was_closing_ = 0;
  std::uint64_t was_neighbour_ = 1;
  std::uint64_t misplaced_ = 0;
  std::uint64_t doubled_ = 0;
};

namespace {

constexpr std::size_t kLeastBlockBytes = 1 << 10;  // at first, since the next row may be a bad one
constexpr std::size_t kMostBlockBytes = 12 << 10;  // which lie in a core's first cache, with their ends and records

}  // namespace

CsvCells::CsvCells(const CsvSyntax& syntax, std::size_t width, InstructionSet set, InnerLines inner)
    : syntax_(syntax), width_(width), set_(set), inner_lines_(inner) {}

template <class Masks>
void CsvCells::find_ends(std::size_t end, std::size_t most, CsvQuoting& quoting) {
  const char delimiter = syntax_.delimiter;
  const char quote = syntax_.quote.value_or('\n');
  const std::uint64_t leaves_lines = inner_lines_ == InnerLines::Leave ? ~std::uint64_t{0} : 0;
  const char* const text = text_;
  CsvQuoting quotes_so_far = quoting;  // these three in registers
  Seen seen = seen_;
  std::uint32_t* next = ends_.data() + 1 + seen.cells;
  std::uint64_t faults = 0;
  for (; seen.bytes < end && seen.row_ends < most && faults == 0; seen.bytes += kMaskBytes) {
    const char* const at = text + seen.bytes;
    std::uint64_t feeds = Masks::equal(at, '\n');
    std::uint64_t borders = feeds | Masks::equal(at, delimiter);
    const std::uint64_t returns = Masks::equal(at, '\r');
    const std::uint64_t quotes = Masks::equal(at, quote) & ~feeds;
    seen.beyond_ascii |= Masks::beyond_ascii(at);
    seen.quotes_or_returns |= quotes | returns;
    if (seen.quotes_or_returns != 0) {
      const std::uint64_t inside = quotes_so_far.next<Masks>(quotes, borders | returns);
      faults = quotes_so_far.misplaced() | (feeds & inside & leaves_lines);
      if (returns != 0) faults |= returns & ~inside & ~Masks::equal(at + 1, '\n');
      seen.inner_lines += static_cast<std::size_t>(std::popcount(feeds & inside));
      seen.doubled_quotes |= quotes_so_far.doubled();
      borders &= ~inside & (faults - 1) & ~faults;
      feeds &= borders;
    } else {
      quotes_so_far.pass(borders);
    }
    next = Masks::write_indexes(next, borders, static_cast<std::uint32_t>(seen.bytes));
    seen.row_ends += static_cast<std::size_t>(std::popcount(feeds));
  }
  seen.cells = static_cast<std::size_t>(next - ends_.data() - 1);
  seen.has_fault = faults != 0;
  seen_ = seen;
  quoting = quotes_so_far;
}

std::size_t CsvCells::split(std::string_view text, std::size_t most, std::size_t bytes_before) {
  const std::size_t step_bytes = std::clamp(8 * bytes_before, kLeastBlockBytes, kMostBlockBytes);
  const std::size_t last = std::min(text.size() - std::min(text.size(), kMaskBytes + kPadding - 1), kMaxRowBytes - kMaskBytes);
  text_ = text.data();
  seen_ = {};
  for (CsvQuoting quoting; seen_.row_ends == 0 && seen_.cells < width_ && seen_.bytes < last && !seen_.has_fault;) {
    const std::size_t end = std::min(seen_.bytes + step_bytes, last);
    ends_.resize(std::max(ends_.size(), seen_.cells + step_bytes + 3 * kMaskBytes));
    with_masks(set_, [&, end, most]<class Masks>(Masks) { find_ends<Masks>(end, most, quoting); });
  }
  std::size_t rows = std::min(count_usual_rows(), most);
  if (seen_.beyond_ascii == 0 || is_utf8({text_, bytes_of(rows)})) return rows;
  for (rows = 0; is_utf8({text_ + bytes_of(rows), text_ + bytes_of(rows + 1)});) ++rows;
  return rows;
}

std::size_t CsvCells::count_usual_rows() const {
  const auto ends_row = [this](std::size_t cell) { return text_[ends_[cell]] == '\n'; };
  const auto is_empty = [this](std::size_t row) { return text_[bytes_of(row)] == '\n' || text_[bytes_of(row)] == '\r'; };
  std::size_t rows = 0;
  while ((rows + 1) * width_ <= seen_.cells && ends_row((rows + 1) * width_) && !(width_ == 1 && is_empty(rows))) ++rows;
  if (rows == seen_.row_ends) [[likely]]
    return rows;
  for (std::size_t row = 0; row < rows; ++row) {  // short rows may add up to the width
    for (std::size_t cell = 1; cell < width_; ++cell) {
      if (ends_row(row * width_ + cell)) return row;
    }
  }
  return rows;
}

std::size_t CsvCells::lines_of(std::size_t rows) const {
  if (rows == 0 || seen_.inner_lines == 0) return rows;
  const auto count = [this](std::size_t from, std::size_t to) {
    return static_cast<std::size_t>(std::count(text_ + from, text_ + to, '\n'));
  };
  return seen_.has_fault ? count(0, bytes_of(rows)) : seen_.row_ends + seen_.inner_lines - count(bytes_of(rows), seen_.bytes);
}

std::string_view CsvCells::undoubled(std::string_view inner) {
  return inner.find(*syntax_.quote) == std::string_view::npos ? inner : csv_unescaped(inner, *syntax_.quote, syntax_, scratch_).text;
}

}  // namespace weir
