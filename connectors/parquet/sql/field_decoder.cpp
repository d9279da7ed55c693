#include <weir/parquet_tables/field_decoder.hpp>

#include <weir/base/mapped.hpp>
#include <weir/parquet_tables/vector_columns.hpp>
#include <weir/rows/dictionary_codes.hpp>

namespace weir::rows {
namespace {

RowNumbers codes_of_selected(const ChunkDecoder& chunk, const RowWindow& window) {
  const std::span<const std::uint32_t> codes(chunk.codes(), window.size);
  if (window.selected.size() == window.size) return {codes.begin(), codes.end()};
  return mapped(window.selected, [codes](std::uint32_t row) { return codes[row]; });
}

}  // namespace

FieldDecoder::FieldDecoder(ParquetFile& file, std::size_t field, DataType type, TimeZone int96_zone)
    : file_(file),
      field_(field),
      type_(std::move(type)),
      int96_zone_(std::move(int96_zone)),
      plain_(PlainValues::of(file.flat_column(field), type_, int96_zone_)) {}

std::optional<PlainValues::Bounds> FieldDecoder::bounds(const ChunkStatistics& statistics) const {
  return plain_ ? plain_->bounds(statistics) : std::nullopt;
}

const ChunkDecoder* FieldDecoder::coded(const RowWindow& window) {
  load(window);
  return values_ ? nullptr : &*chunk_;
}

VectorPtr FieldDecoder::values(const RowWindow& window) {
  if (const ChunkDecoder* chunk = coded(window)) {
    Vector found(type_);
    chunk->look_up(window.selected, found);
    if (found.storage() != Storage::Text || chunk->dictionary()->size() > DictionaryCodes::kMostEntries) return share(std::move(found));
    return share_with_codes(std::move(found), {chunk->dictionary(), codes_of_selected(*chunk, window)});
  }
  if (values_->size() == window.selected.size()) return values_;
  if (value_rows_.empty()) return gather(*values_, window.selected);
  RowNumbers places(window.size);
  for (std::uint32_t place = 0; const std::uint32_t row : value_rows_) places[row] = place++;
  for (std::size_t i = 0; const std::uint32_t row : window.selected) places[i++] = places[row];  // i <= row
  return gather(*values_, std::span(places).first(window.selected.size()));
}

void FieldDecoder::load(const RowWindow& window) {
  if (const std::optional<ParquetColumn>& constant = file_.constant(field_)) {
    if (!values_ || values_->size() != window.size) values_ = gather(from_parquet(*constant, type_, int96_zone_), RowNumbers(window.size));
    return;
  }
  if (group_ == file_.group() && first_ == window.first) return;
  if (std::exchange(group_, file_.group()) != file_.group() && plain_) chunk_.emplace(file_, field_, *plain_);
  first_ = window.first;
  values_.reset();
  value_rows_.clear();
  switch (chunk_ ? chunk_->decode(window) : ChunkDecoder::Outcome::Declined) {
    case ChunkDecoder::Outcome::Codes: break;
    case ChunkDecoder::Outcome::Values:
      values_ = share(chunk_->take_values());
      if (window.selected.size() < window.size) value_rows_.assign(window.selected.begin(), window.selected.end());
      break;
    case ChunkDecoder::Outcome::Declined: chunk_.reset(); values_ = read_arrays(window);
  }
}

/// Returns all rows of the window.
VectorPtr FieldDecoder::read_arrays(const RowWindow& window) {
  if (!arrays_) arrays_.emplace(file_, ParquetField{.children = {file_.wanted().children[field_]}});
  const auto read = [&](std::size_t done) {
    const ParquetColumn rows = arrays_->read(window.first + static_cast<std::int64_t>(done), static_cast<std::int64_t>(window.size - done));
    return from_parquet(rows.children.front(), type_, int96_zone_);
  };
  Vector all = read(0);
  while (all.size() < window.size) all.append(read(all.size()));
  return share(std::move(all));
}

}  // namespace weir::rows
