#include <weir/connectors/csv_cells.hpp>

#include <algorithm>
#include <array>

#include <weir/connectors/byte_masks.hpp>

namespace weir {

/// The masks of 64 bytes.
struct CsvBlock {
  std::uint64_t feeds;
  std::uint64_t borders;  // delimiters and line feeds
  std::uint64_t quotes;
};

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
constexpr std::size_t kMostBlockBytes = 12 << 10;  // which lie in a core's L1 cache, with their ends and records

}  // namespace

CsvCells::CsvCells(const CsvSyntax& syntax, std::size_t width, InstructionSet set, InnerLines inner)
    : syntax_(syntax), width_(width), set_(set), inner_lines_(inner) {}

// Three short loops are faster than a long one, since the processor overlaps more of their turns.
template <class Masks>
void CsvCells::find_ends(std::size_t end, std::size_t most, CsvQuoting& quoting) {
  constexpr std::size_t kPartBytes = 8 * kMaskBytes;  // of the step for each block at a time; those after a fault are looked at in vain
  const std::size_t together = (end - seen_.bytes + kPartBytes - 1) / kPartBytes;
  const char delimiter = syntax_.delimiter;
  const char quote = syntax_.quote.value_or('"');
  const std::uint64_t is_quote = syntax_.quote ? ~std::uint64_t{0} : 0;
  std::array<CsvBlock, kMostBlockBytes / kPartBytes> blocks;
  while (seen_.bytes < end && seen_.row_ends < most && !seen_.has_fault) {
    const char* const text = text_ + seen_.bytes;
    std::span<CsvBlock> some(blocks.data(), std::min(together, (end - seen_.bytes + kMaskBytes - 1) / kMaskBytes));
    std::uint64_t any_quotes = 0;
    std::uint64_t any_rare = 0;  // CR, or not ASCII
    for (const char* at = text; CsvBlock& block : some) {
      const std::uint64_t feeds = Masks::equal(at, '\n');
      const std::uint64_t quotes = Masks::equal(at, quote) & is_quote;
      any_quotes |= quotes;
      any_rare |= Masks::below_or_equal(at, 0, 0, '\r');
      block = {feeds, feeds | Masks::equal(at, delimiter), quotes};
      at += kMaskBytes;
    }
    std::uint64_t any_returns = 0;
    std::uint64_t any_high = 0;
    for (std::size_t index = 0; any_rare != 0 && index < some.size(); ++index) {
      any_returns |= Masks::equal(text + index * kMaskBytes, '\r');
      any_high |= Masks::beyond_ascii(text + index * kMaskBytes);
    }
    seen_.beyond_ascii |= any_high;
    seen_.quotes_or_returns |= any_quotes | any_returns;
    if (any_returns != 0) some = some.first(drop_quoted<Masks, true>(some, quoting));
    else if (seen_.quotes_or_returns != 0) some = some.first(drop_quoted<Masks, false>(some, quoting));
    else quoting.pass(some.back().borders);
    write_ends<Masks>(some);
  }
}

template <class Masks, bool HasReturns>
std::size_t CsvCells::drop_quoted(std::span<CsvBlock> blocks, CsvQuoting& quoting) {
  const std::uint64_t leaves_lines = inner_lines_ == InnerLines::Leave ? ~std::uint64_t{0} : 0;
  const char* at = text_ + seen_.bytes;
  CsvQuoting so_far = quoting;  // these two in registers
  Seen seen = seen_;
  std::size_t count = 0;
  for (; count < blocks.size() && !seen.has_fault; at += kMaskBytes) {
    CsvBlock& block = blocks[count++];
    const std::uint64_t returns = HasReturns ? Masks::equal(at, '\r') : 0;
    const std::uint64_t inside = so_far.next<Masks>(block.quotes, block.borders | returns);
    std::uint64_t faults = so_far.misplaced() | (block.feeds & inside & leaves_lines);
    if constexpr (HasReturns) faults |= returns & ~inside & ~Masks::equal(at + 1, '\n');
    seen.inner_lines += static_cast<std::size_t>(std::popcount(block.feeds & inside));
    seen.doubled_quotes |= so_far.doubled();
    block.borders &= ~inside;
    if (faults == 0) [[likely]]
      continue;
    block.borders &= (faults - 1) & ~faults;
    seen.has_fault = true;
  }
  seen_ = seen;
  quoting = so_far;
  return count;
}

template <class Masks>
void CsvCells::write_ends(std::span<CsvBlock> blocks) {
  RowSet bordered = 0;  // those within a long cell are not
  std::size_t row_ends = 0;
  for (std::size_t index = 0; index < blocks.size(); ++index) {
    bordered |= RowSet{blocks[index].borders != 0} << index;
    row_ends += static_cast<std::size_t>(std::popcount(blocks[index].feeds & blocks[index].borders));
  }
  std::uint32_t* next = ends_.data() + 1 + seen_.cells;
  for_rows(bordered, [&, first = seen_.bytes](std::size_t index) {
    next = Masks::write_indexes(next, blocks[index].borders, static_cast<std::uint32_t>(first + index * kMaskBytes));
  });
  seen_.cells = static_cast<std::size_t>(next - ends_.data() - 1);
  seen_.row_ends += row_ends;
  seen_.bytes += blocks.size() * kMaskBytes;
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
  std::size_t rows = std::min(count_regular_rows(), most);
  if (seen_.beyond_ascii == 0 || is_utf8({text_, bytes_of(rows)})) return rows;
  for (rows = 0; is_utf8({text_ + bytes_of(rows), text_ + bytes_of(rows + 1)});) ++rows;
  return rows;
}

std::size_t CsvCells::count_regular_rows() const {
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
