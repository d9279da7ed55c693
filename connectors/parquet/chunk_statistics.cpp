// The members of ParquetFile that read statistics, and decide which of them can be trusted.
#include <algorithm>
#include <array>
#include <type_traits>
#include <utility>

#include <parquet/statistics.h>

#include <weir/parquet/library.hpp>

namespace weir {
namespace {

/// Early writers compared all values as signed numbers or signed bytes. They are known by a footer that names no column order. libparquet
/// did so for decimals in bytes until its release 4.
bool has_reliable_bounds(const parquet::ColumnDescriptor& column, const parquet::ApplicationVersion& writer) {
  const bool is_bytes =
      column.physical_type() == parquet::Type::BYTE_ARRAY || column.physical_type() == parquet::Type::FIXED_LEN_BYTE_ARRAY;
  if (column.physical_type() == parquet::Type::INT96) return false;
  if (!is_bytes && column.sort_order() == parquet::SortOrder::SIGNED) return true;
  if (column.logical_type()->is_decimal() && writer.application_.starts_with("parquet-cpp") && writer.version.major < 4) return false;
  return column.column_order().get_order() == parquet::ColumnOrder::TYPE_DEFINED_ORDER;
}

template <class Type>
ChunkStatistics::Bounds plain_bounds_as(const parquet::Statistics& stored) {
  const auto& typed = static_cast<const parquet::TypedStatistics<Type>&>(stored);
  const auto bytes_of = [&](const typename Type::c_type& value) -> std::string {
    if constexpr (std::is_same_v<Type, parquet::FLBAType>)
      return {reinterpret_cast<const char*>(value.ptr), static_cast<std::size_t>(stored.descr()->type_length())};
    else return {reinterpret_cast<const char*>(&value), sizeof value};
  };
  return {bytes_of(typed.min()), bytes_of(typed.max())};
}

/// For values of a fixed width, EncodeMin() allocates from Arrow's default pool. That pool then reserves 1 GiB, which counts against the
/// memory limit.
ChunkStatistics::Bounds plain_bounds_of(const parquet::Statistics& stored) {
  switch (stored.physical_type()) {
    case parquet::Type::BOOLEAN: return plain_bounds_as<parquet::BooleanType>(stored);
    case parquet::Type::INT32: return plain_bounds_as<parquet::Int32Type>(stored);
    case parquet::Type::INT64: return plain_bounds_as<parquet::Int64Type>(stored);
    case parquet::Type::FLOAT: return plain_bounds_as<parquet::FloatType>(stored);
    case parquet::Type::DOUBLE: return plain_bounds_as<parquet::DoubleType>(stored);
    case parquet::Type::FIXED_LEN_BYTE_ARRAY: return plain_bounds_as<parquet::FLBAType>(stored);
    default: return {stored.EncodeMin(), stored.EncodeMax()};
  }
}

/// Returns false if the writer gave up the dictionary within the chunk.
bool uses_only_dictionary(const parquet::ColumnChunkMetaData& chunk) {
  return chunk.has_dictionary_page() && std::ranges::all_of(chunk.encoding_stats(), [](const parquet::PageEncodingStats& pages) {
           return pages.page_type == parquet::PageType::DICTIONARY_PAGE || pages.encoding == parquet::Encoding::RLE_DICTIONARY ||
                  pages.encoding == parquet::Encoding::PLAIN_DICTIONARY;
         });
}

/// The library has no way to read a page's header without decompressing the page. In Thrift's compact protocol:
///
///   header := integer* struct_tag integer ...      type, two sizes and perhaps a checksum; then the number of entries
///   integer := tag zigzag_varint                   the low four bits of a tag are the type
std::optional<std::int64_t> entries_in_dictionary_header(std::span<const char> header) {
  constexpr unsigned kIntegerType = 5;
  constexpr unsigned kStructType = 12;
  constexpr unsigned kMostBits = 35;
  bool is_inside = false;
  for (std::size_t at = 0; at < header.size();) {
    const unsigned type = static_cast<unsigned char>(header[at++]) & 0xfU;
    if (type == kStructType && !std::exchange(is_inside, true)) continue;
    if (type != kIntegerType) break;
    std::uint64_t zigzag = 0;
    for (unsigned shift = 0; at < header.size() && shift < kMostBits; shift += 7) {
      const auto byte = static_cast<unsigned char>(header[at++]);
      zigzag |= std::uint64_t{byte & 0x7fU} << shift;
      if (byte < 0x80) break;
    }
    if (is_inside) return zigzag / 2;
  }
  return std::nullopt;
}

}  // namespace

ChunkStatistics ParquetFile::statistics(int group, std::size_t field) const {
  if (!library_->match.root.children[field].is_stored) return {.nulls = constant(field) ? 0 : rows_of(group)};
  std::shared_ptr<parquet::Statistics> stored;
  const auto chunk = library_->flat_chunk(group, field);
  try {
    if (chunk) stored = chunk->statistics();  // null if the writer's release is known to get them wrong
  } catch (const parquet::ParquetException&) {
    return {};  // the values may be intact
  }
  ChunkStatistics found;
  if (chunk && !flat_column(field)->stored.nullable) found.nulls = 0;
  if (!stored) return found;
  if (stored->HasNullCount() && stored->null_count() >= 0 && stored->null_count() <= rows_of(group)) found.nulls = stored->null_count();
  if (stored->HasDistinctCount() && stored->distinct_count() > 0) found.distinct = stored->distinct_count();
  if (stored->HasMinMax() && has_reliable_bounds(*stored->descr(), library_->footer->writer_version()))
    found.bounds = plain_bounds_of(*stored);
  return found;
}

std::optional<std::int64_t> ParquetFile::dictionary_size(int group, std::size_t field) const {
  const auto chunk = library_->flat_chunk(group, field);
  if (!chunk || !uses_only_dictionary(*chunk)) return std::nullopt;
  std::array<char, 32> header{};
  const std::size_t size = library_->input.read(chunk_range(*chunk, size_).offset, header);
  return entries_in_dictionary_header({header.data(), size});
}

}  // namespace weir
