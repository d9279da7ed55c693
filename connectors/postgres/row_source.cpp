#include <weir/postgres/row_source.hpp>

namespace weir::postgres {

std::size_t bytes_of(const Tuple& tuple) {
  std::size_t bytes = 0;
  for (const auto& column : tuple) bytes += sizeof column + (column ? column->size() : 0);
  return bytes;
}

bool RecordMaker::fill(void* row, const Tuple& tuple, std::int64_t number) {
  const auto wrong = parser_.parse(tuple, row);
  if (!wrong) return true;
  std::string text;
  for (const auto& column : tuple) text += (&column == tuple.data() ? "" : "\t") + column.value_or("NULL");
  bad_rows_.handle({.text = text}, {split_ + ":" + std::to_string(number) + ": " + *wrong, static_cast<std::uint64_t>(number), 1});
  return false;
}

}  // namespace weir::postgres
