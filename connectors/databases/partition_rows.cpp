#include <weir/connectors/partition_rows.hpp>

#include <weir/base/parse_whole.hpp>
#include <weir/connectors/packed_row.hpp>

namespace weir::databases {

std::string PartitionRows::packed() const {
  std::string row;
  pack_text(row, std::to_string(column));
  for (const std::optional<std::string>& limit : {lower, upper}) {
    if (limit) pack_text(row, *limit);
    else pack_null(row);
  }
  for (const std::string& value : values) pack_text(row, value);
  return row;
}

PartitionRows PartitionRows::unpacked(std::string_view packed) {
  const std::optional<std::uint32_t> column = parse_whole<std::uint32_t>(take_value(packed).text);
  if (!column) throw PermanentFailure("the bounds of a dropped partition are corrupt");
  PartitionRows rows{*column};
  for (std::optional<std::string>* limit : {&rows.lower, &rows.upper}) {
    if (const PackedValue value = take_value(packed); value.is_present()) *limit = value.text;
  }
  while (!packed.empty()) rows.values.emplace_back(take_value(packed).text);
  return rows;
}

}  // namespace weir::databases
