#include <weir/parquet_tables/chunk_decoder.hpp>

#include <algorithm>
#include <array>
#include <cstring>
#include <memory>
#include <numeric>

#include <weir/encoding/text_scan.hpp>
#include <weir/encoding/utf8.hpp>

namespace weir::rows {
namespace {

constexpr std::size_t kSparseRatio = 6;  // with fewer selected rows than one in so many, picking indexes is cheaper than unpacking all
constexpr std::size_t kLengthBytes = sizeof(std::uint32_t);
constexpr std::size_t kFlagsPerWord = sizeof(std::uint64_t);

/// Scratch buffers only grow, so that they are not cleared for every window.
template <class Buffer>
auto* room_in(Buffer& buffer, std::size_t size) {
  if (buffer.size() < size) buffer.resize(size);
  return buffer.data();
}

/// Adds up eight bytes of 0 or 1.
std::uint32_t flags_in(std::uint64_t word) { return static_cast<std::uint32_t>(word * 0x0101010101010101 >> 56); }

template <class Width>
void pick_values(const char* __restrict from, std::span<const std::uint32_t> positions, Width width, char* __restrict to) {
  for (const std::uint32_t position : positions) {
    std::memcpy(to, from + std::size_t{position} * width, width);
    to += width;
  }
}

/// Copies a fixed number of bytes, without a call, if so many are `readable` from the start of the text.
Text text_within(std::string_view text, std::size_t readable) {
  constexpr std::size_t kCopiedBytes = 48;
  if (text.size() > kCopiedBytes || readable < kCopiedBytes) return text;
  if (text.size() <= Text::kInside) return Text::inside(text.data(), static_cast<std::uint32_t>(text.size()));
  char* const room = Text::room(kCopiedBytes);
  if (room == nullptr) return text;
  std::memcpy(room, text.data(), kCopiedBytes);
  return Text::written(room, text.size());
}

/// Calls visit(i, rows[i]), without reading the rows if they are consecutive.
template <class Visit>
void for_each_row(std::span<const std::uint32_t> rows, const Visit& visit) {
  const std::uint32_t* const numbers = rows.data();
  const std::size_t size = rows.size();
  if (const std::size_t first = rows.front(); rows.back() - first + 1 == size) {
#pragma GCC unroll 4
    for (std::size_t i = 0; i < size; ++i) visit(i, first + i);
  } else {
#pragma GCC unroll 4
    for (std::size_t i = 0; i < size; ++i) visit(i, numbers[i]);
  }
}

}  // namespace

ChunkDecoder::ChunkDecoder(ParquetFile& file, std::size_t field, const PlainValues& values)
    : plain_(values), pages_(file, field), decoded_(values.type()) {
  if (plain_.column().physical != FlatColumn::Physical::Boolean) return;
  page_ = {.size = 2, .values = {"\0\1", 2}};
  read_dictionary();
}

ChunkDecoder::Outcome ChunkDecoder::decode(const RowWindow& window) {
  const std::span<const std::uint32_t> selected = window.selected;
  room_in(codes_, window.size);
  has_null_codes_ = false;
  for (std::size_t done = 0; done < selected.size();) {
    if (!seek(window.first + selected[done])) return Outcome::Declined;
    Piece piece{selected.subspan(done), selected[done]};
    if (window.first + selected.back() >= page_end_)
      piece.selected = {piece.selected.begin(), std::ranges::lower_bound(piece.selected, page_end_ - window.first)};
    piece.size = piece.selected.back() + 1 - piece.begin;
    piece.present = read_levels(piece.size);
    if (piece.has_nulls() && !plain_.type().nullable) return Outcome::Declined;
    if (page_.kind == ParquetPage::Kind::Indexes) {
      decode_codes(piece);
    } else {
      look_up(selected.subspan(decoded_.size(), done - decoded_.size()), decoded_);  // a writer may give up its dictionary at any page
      if (!decode_plain(piece)) return Outcome::Declined;
    }
    done += piece.selected.size();
  }
  if (decoded_.size() == 0) return Outcome::Codes;
  look_up(selected.subspan(decoded_.size()), decoded_);
  return Outcome::Values;
}

/// Makes `row` the next one of page_.
bool ChunkDecoder::seek(std::int64_t row) {
  while (row >= page_end_) {
    page_ = pages_.next(row);
    if (page_.kind == ParquetPage::Kind::Dictionary) {
      if (dictionary_) throw CorruptPage("a column has a second dictionary");
      if (!read_dictionary()) return false;
      continue;
    }
    if (page_.kind == ParquetPage::Kind::Other) return false;
    if (page_.kind == ParquetPage::Kind::Indexes && !dictionary_) throw CorruptPage("a column lacks its dictionary");
    row_ = page_.first_row;
    page_end_ = row_ + static_cast<std::int64_t>(page_.size);
  }
  skip_rows(static_cast<std::size_t>(row - row_));
  return true;
}

bool ChunkDecoder::read_dictionary() {
  const std::size_t size = page_.size;
  const std::size_t width = plain_.column().width;
  if (size * (width == 0 ? kLengthBytes : width) > page_.values.size()) throw CorruptPage("a dictionary exceeds its page");
  Vector entries(plain_.type());
  entries.reserve(size + 1);
  if (width > 0) {
    if (!plain_.append(take_fixed(size), entries)) return false;
  } else if (size > 0) {
    RowNumbers all(size);
    std::iota(all.begin(), all.end(), 0);
    if (!append_texts({all, 0, size, size}, entries)) return false;
  }
  if (plain_.type().nullable) entries.push_null();
  null_code_ = static_cast<std::uint32_t>(size);
  dictionary_ = share(std::move(entries));
  return true;
}

/// Returns the number of rows that are not NULL.
std::size_t ChunkDecoder::read_levels(std::size_t count) {
  row_ += static_cast<std::int64_t>(count);
  return plain_.column().stored.nullable ? page_.levels.read_zeros(count, room_in(nulls_, count + kFlagsPerWord)) : count;
}

void ChunkDecoder::skip_rows(std::size_t count) {
  constexpr std::size_t kRowsAtATime = 4096;  // bounds the scratch buffers
  while (count > 0) {
    const std::size_t rows = std::min(count, kRowsAtATime);
    const std::size_t present = read_levels(rows);
    if (page_.kind == ParquetPage::Kind::Indexes) page_.indexes.skip(present);
    else if (plain_.column().width > 0) take_fixed(present);
    else take_texts(present);
    count -= rows;
  }
}

/// The piece must have a value.
void ChunkDecoder::find_positions(const Piece& piece) {
  std::uint32_t* const positions = room_in(positions_, piece.selected.size());
  const std::size_t begin = piece.begin;
  if (!piece.has_nulls())
    return for_each_row(piece.selected, [=](std::size_t i, std::size_t row) { positions[i] = static_cast<std::uint32_t>(row - begin); });
  const auto word = [nulls = nulls_.data()](std::size_t number) {
    std::uint64_t flags = 0;
    std::memcpy(&flags, nulls + number * kFlagsPerWord, sizeof flags);
    return flags;
  };
  const std::size_t words = (piece.size - 1) / kFlagsPerWord + 1;
  std::uint32_t* const nulls_before = room_in(scratch_, words);
  nulls_before[0] = 0;
  for (std::size_t i = 1; i < words; ++i) nulls_before[i] = nulls_before[i - 1] + flags_in(word(i - 1));
  for_each_row(piece.selected, [=, last = piece.present - 1](std::size_t i, std::size_t row) {
    const std::size_t at = row - begin;
    const std::uint64_t earlier = word(at / kFlagsPerWord) & ((std::uint64_t{1} << at % kFlagsPerWord * 8) - 1);
    positions[i] = static_cast<std::uint32_t>(std::min(at - nulls_before[at / kFlagsPerWord] - flags_in(earlier), last));
  });
}

void ChunkDecoder::require_in_dictionary(const std::uint32_t* indexes, std::size_t count) const {
  constexpr std::size_t kLanes = 8;  // a fixed number, so that the compiler uses vector instructions
  // The highest bit is set for an index beyond the last, which is below 2^31.
  const auto excess = [last = null_code_ - 1](std::uint32_t index) { return (last - index) | index; };
  std::array<std::uint32_t, kLanes> lanes{};
  std::uint32_t* __restrict const found = lanes.data();
  std::size_t i = 0;
  for (; i + kLanes <= count; i += kLanes) {
#pragma GCC unroll 8
    for (std::size_t lane = 0; lane < kLanes; ++lane) found[lane] |= excess(indexes[i + lane]);
  }
  std::uint32_t all = std::reduce(lanes.begin(), lanes.end(), std::uint32_t{0}, std::bit_or());
  for (; i < count; ++i) all |= excess(indexes[i]);
  if (all >> 31 != 0) throw CorruptPage("an index is outside of its dictionary");
}

void ChunkDecoder::decode_codes(const Piece& piece) {
  std::uint32_t* const codes = codes_.data();
  const std::uint8_t* const nulls = nulls_.data();
  const std::size_t begin = piece.begin;
  const std::uint32_t null_code = null_code_;
  has_null_codes_ = has_null_codes_ || piece.has_nulls();
  if (piece.present > 0 && piece.selected.size() * kSparseRatio < piece.size) {
    const std::size_t count = piece.selected.size();
    find_positions(piece);
    std::uint32_t* const indexes = room_in(scratch_, count);
    page_.indexes.read_at(piece.present, {positions_.data(), count}, indexes);
    require_in_dictionary(indexes, count);
    for_each_row(piece.selected, [=, has_nulls = piece.has_nulls()](std::size_t i, std::size_t row) {
      codes[row] = has_nulls && nulls[row - begin] != 0 ? null_code : indexes[i];
    });
    return;
  }
  std::uint32_t* const indexes = piece.has_nulls() ? room_in(scratch_, piece.present + 1) : codes + begin;
  page_.indexes.read(piece.present, indexes);
  require_in_dictionary(indexes, piece.present);
  if (!piece.has_nulls()) return;
  for (std::size_t i = 0, next = 0, size = piece.size; i < size; ++i) {
    const std::uint32_t is_value = nulls[i] - 1U;  // all bits or none
    codes[begin + i] = (indexes[next] & is_value) | (null_code & ~is_value);
    next += is_value & 1;
  }
}

void ChunkDecoder::look_up(std::span<const std::uint32_t> rows, Vector& to) const {
  if (rows.empty()) return;
  const std::size_t before = to.size();
  const std::uint32_t* const codes = codes_.data();
  to.resize(before + rows.size());
  with_entries(to.storage(), [&]<class T>(std::type_identity<T>) {
    // An empty Text owns nothing, so it need not be destroyed.
    for_each_row(rows, [codes, entries = dictionary_->values<T>().data(), out = to.edit<T>().data() + before](
                           std::size_t i, std::size_t row) { std::construct_at(out + i, entries[codes[row]]); });
  });
  if (!has_null_codes_) return;
  for_each_row(rows, [codes, null_code = null_code_, nulls = to.edit_nulls().data() + before](std::size_t i, std::size_t row) {
    nulls[i] = codes[row] == null_code ? 1 : 0;
  });
}

std::string_view ChunkDecoder::take_fixed(std::size_t count) {
  const std::size_t bytes = count * plain_.column().width;
  if (bytes > page_.values.size()) throw CorruptPage("a page has fewer values than its header says");
  const std::string_view taken = page_.values.substr(0, bytes);
  page_.values.remove_prefix(bytes);
  return taken;
}

/// Each text follows its length. scratch_ gets the offsets of the lengths, and that of the end.
std::string_view ChunkDecoder::take_texts(std::size_t count) {
  std::uint32_t* const offsets = room_in(scratch_, count + 1);
  const char* const bytes = page_.values.data();
  const std::size_t size = page_.values.size();
  std::size_t at = 0;
  std::size_t found = 0;
  for (; found < count && at + kLengthBytes <= size; ++found) {
    std::uint32_t length = 0;
    std::memcpy(&length, bytes + at, kLengthBytes);
    offsets[found] = static_cast<std::uint32_t>(at);
    at += kLengthBytes + length;
  }
  if (found < count || at > size) throw CorruptPage("a string exceeds its page");
  offsets[count] = static_cast<std::uint32_t>(at);
  page_.values.remove_prefix(at);
  return {bytes, at};
}

/// Returns false for a string that is not UTF-8.
bool ChunkDecoder::append_texts(const Piece& piece, Vector& to) {
  const std::size_t count = piece.selected.size();
  find_positions(piece);
  const std::string_view texts = take_texts(piece.present);
  const bool is_valid = plain_.type().id == TypeId::Bytes || (count * kSparseRatio >= piece.size && is_ascii(texts));
  to.resize(to.size() + count);
  Text* const out = to.edit<Text>().last(count).data();
  const std::uint32_t* const offsets = scratch_.data();
  for (std::size_t i = 0; i < count; ++i) {
    if (piece.has_nulls() && nulls_[piece.selected[i] - piece.begin] != 0) continue;
    const std::uint32_t position = positions_[i];
    const std::size_t begin = offsets[position] + kLengthBytes;
    const std::string_view text(texts.data() + begin, offsets[position + 1] - begin);
    if (!is_valid && !is_utf8(text)) return false;
    std::construct_at(out + i, text_within(text, texts.size() - begin));
  }
  return true;
}

bool ChunkDecoder::decode_plain(const Piece& piece) {
  const std::size_t count = piece.selected.size();
  const std::size_t width = plain_.column().width;
  if (piece.present == 0) {
    decoded_.resize(decoded_.size() + count);
  } else if (width == 0) {
    if (!append_texts(piece, decoded_)) return false;
  } else if (count == piece.size && !piece.has_nulls()) {
    return plain_.append(take_fixed(count), decoded_);
  } else {
    find_positions(piece);
    const char* const values = take_fixed(piece.present).data();
    const std::span<const std::uint32_t> positions(positions_.data(), count);
    char* const picked = room_in(picked_, count * width);
    if (width == sizeof(std::int64_t)) pick_values(values, positions, std::integral_constant<std::size_t, sizeof(std::int64_t)>(), picked);
    else if (width == sizeof(std::int32_t))
      pick_values(values, positions, std::integral_constant<std::size_t, sizeof(std::int32_t)>(), picked);
    else pick_values(values, positions, width, picked);
    if (!plain_.append({picked, count * width}, decoded_)) return false;
  }
  if (!piece.has_nulls()) return true;
  for_each_row(piece.selected, [from = nulls_.data(), begin = piece.begin, to = decoded_.edit_nulls().last(count).data()](
                                   std::size_t i, std::size_t row) { to[i] = from[row - begin]; });
  return true;
}

}  // namespace weir::rows
