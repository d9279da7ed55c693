#include <weir/kafka/gathered_values.hpp>

#include <algorithm>

#include <weir/connectors/row_set.hpp>

namespace weir::kafka {

void GatheredValues::add(const Row& row, const Target& target) {
  constexpr std::size_t kMostBytes = 128 << 10;  // a part of a core's second cache
  const bool is_line = careful_left_ == 0 && row.text.size() < kMostBytes && row.text.find('\n') == std::string_view::npos;
  careful_left_ -= careful_left_ > 0 ? 1 : 0;
  if (is_line) {
    values_.push_back({lines_.size(), row.text.size(), row.begin});
    lines_.append(row.text).push_back('\n');
  }
  if (!is_line || values_.size() == kLockstepRows || lines_.size() >= kMostBytes) flush(target);
  if (!is_line) parse(row, target);
}

void GatheredValues::flush(const Target& target) {
  constexpr std::size_t kPaddingBytes = 256;  // at the end of its text a parser leaves lines
  constexpr std::size_t kMostCarefulRows = 4096;
  if (values_.empty()) return;
  const std::string_view lines = lines_.append(kPaddingBytes, ' ');
  std::size_t taken = 0;
  for (std::size_t next = 0; next < values_.size(); ++next) {
    const std::size_t rows =
        target.parser.parse_usual_rows(lines.substr(values_[next].begin), values_.size() - next, target.type, target.records).rows;
    taken += rows;
    next += rows;
    if (next == values_.size()) break;
    const Value& value = values_[next];
    parse({.text = lines.substr(value.begin, value.size), .begin = value.place, .behind = kPaddingBytes}, target);
  }
  careful_left_ = careful_rows_ = 2 * taken >= values_.size() ? 0 : std::min(2 * careful_rows_ + 1, kMostCarefulRows);
  lines_.clear();
  values_.clear();
}

void GatheredValues::parse(const Row& row, const Target& target) {
  if (const auto error = target.parser.parse(row, target.type, target.records)) target.bad_rows.handle(row, *error);
}

}  // namespace weir::kafka
