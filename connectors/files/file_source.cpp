#include <weir/connectors/file_source.hpp>

namespace weir {

std::unique_ptr<Source<std::string>> TextLines::make() const {
  const TextFormat format({.max_row_bytes = max_row_bytes});
  return std::make_unique<FileSource<TextFormat>>(
      format, FileOptions{path, follow, look_every, errors, side_by_side, rows_per_second, encoding, max_row_bytes});
}

}  // namespace weir
