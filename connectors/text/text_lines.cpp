#include <weir/connectors/text_lines.hpp>

namespace weir {

static_assert(Format<TextFormat, std::string>);

Parsed<std::string> TextReader::parse(const Row& row) const {
  if (row.cut) return row_too_long(file_, row);
  return std::string(row.text);
}

}  // namespace weir
