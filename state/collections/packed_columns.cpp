#include <weir/state/packed_columns.hpp>

#include <cstring>

#include <weir/state/schema_rows.hpp>

namespace weir {

void pack_column(const Column& column, std::string& value) {
  const std::string_view data(reinterpret_cast<const char*>(column.data.data()), column.data.size());
  const std::size_t texts = column.ends.size() / sizeof(std::uint32_t);
  append_length(value, texts == 0 ? 2 * data.size() : 2 * texts + 1);
  if (texts == 0) value += data;
  for (std::size_t text = 0, begin = 0; text < texts; ++text) {
    std::uint32_t end = 0;
    std::memcpy(&end, column.ends.data() + text * sizeof end, sizeof end);
    append_length(value, end - begin);
    value += data.substr(begin, end - begin);
    begin = end;
  }
}

void unpack_columns(std::string_view value, std::span<Column> columns) {
  for (Column& column : columns) {
    const std::size_t tag = take_length(value);
    if (tag % 2 == 0) column.data.append(take_bytes(value, tag / 2));
    for (std::size_t texts = tag % 2 == 0 ? 0 : tag / 2; texts > 0; --texts) column.append_text(take_bytes(value, take_length(value)));
  }
}

}  // namespace weir
