#include <weir/lake/file_set.hpp>

#include <algorithm>

#include <weir/base/check.hpp>

namespace weir::lake {
namespace {

template <class Number>
void pack_number(std::string& packed, char tag, Number number) {
  (packed += tag).append(reinterpret_cast<const char*>(&number), sizeof(number));
}

std::string_view take_packed(std::string_view& packed, std::size_t bytes) {
  WEIR_CHECK(bytes <= packed.size(), "a packed value is truncated");
  return std::exchange(packed, packed.substr(bytes)).substr(0, bytes);
}

template <class Number>
Number unpack_number(std::string_view& packed) {
  Number number = 0;
  take_packed(packed, sizeof(number)).copy(reinterpret_cast<char*>(&number), sizeof(number));
  return number;
}

}  // namespace

void pack_scalar(std::string& packed, const Scalar& value) {
  if (const auto* integer = std::get_if<Int128>(&value)) {
    const auto narrow = static_cast<std::int32_t>(*integer);
    return narrow == *integer ? pack_number(packed, 'i', narrow) : pack_number(packed, 'w', *integer);
  }
  if (const auto* real = std::get_if<double>(&value)) return pack_number(packed, 'd', *real);
  const auto* text = std::get_if<std::string>(&value);
  if (text == nullptr) return packed.push_back('n');
  pack_number(packed, 's', static_cast<std::uint32_t>(text->size()));
  packed += *text;
}

std::vector<Scalar> unpack_scalars(std::string_view packed) {
  std::vector<Scalar> values;
  while (!packed.empty()) {
    switch (unpack_number<char>(packed)) {
      case 'i': values.emplace_back(Int128{unpack_number<std::int32_t>(packed)}); break;
      case 'w': values.emplace_back(unpack_number<Int128>(packed)); break;
      case 'd': values.emplace_back(unpack_number<double>(packed)); break;
      case 's': values.emplace_back(std::string(take_packed(packed, unpack_number<std::uint32_t>(packed)))); break;
      default: values.emplace_back();
    }
  }
  return values;
}

PackedFile pack_file(const TableFile& file) {
  PackedFile packed{file.path, file.rows, file.bytes, file.spec_id, {}, file.equality_ids, file.split_offsets};
  for (const Scalar& value : file.partition) pack_scalar(packed.partition, value);
  for (const ColumnStatistics& column : file.columns) {
    std::string values;
    for (const auto& count : {column.bytes, column.nulls, column.nans}) pack_scalar(values, count ? Scalar(Int128{*count}) : Scalar());
    pack_scalar(values, column.lower);
    pack_scalar(values, column.upper);
    packed.columns.push_back({column.id, column.path, std::move(values)});
  }
  return packed;
}

TableFile unpack_file(const PackedFile& file, const TableDescription& table) {
  TableFile unpacked{.path = file.path,
                     .content = file.equality_ids.empty() ? FileContent::Data : FileContent::EqualityDeletes,
                     .rows = file.rows,
                     .bytes = file.bytes,
                     .spec_id = file.spec_id,
                     .partition = unpack_scalars(file.partition),
                     .equality_ids = file.equality_ids,
                     .split_offsets = file.split_offsets};
  for (const PackedStatistics& column : file.columns) {
    const std::vector<Scalar> values = unpack_scalars(column.values);
    const auto count = [&](std::size_t index) {
      const auto* number = std::get_if<Int128>(&values.at(index));
      return number == nullptr ? std::nullopt : std::optional(static_cast<std::int64_t>(*number));
    };
    unpacked.columns.push_back({column.id, column.path, count(0), file.rows, count(1), count(2), values.at(3), values.at(4)});
  }
  if (unpacked.content != FileContent::Data && (file.spec_id != table.spec.id || table.has_other_specs)) {
    unpacked.spec_id = TableFile::kAllPartitions;
    unpacked.partition.clear();
  }
  return unpacked;
}

bool FileSet::has_deletes() const {
  return std::ranges::any_of(files, [](const PackedFile& file) { return !file.equality_ids.empty(); });
}

}  // namespace weir::lake
