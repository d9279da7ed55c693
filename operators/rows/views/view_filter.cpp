#include <weir/rows/view_filter.hpp>

namespace weir::rows {
namespace {

std::size_t width_for(const ColumnList& columns) { return columns.empty() ? 0 : std::size_t{std::ranges::max(columns)} + 1; }

Int128 packed_integer_in(std::string_view value) {
  if (value.size() > 1 + sizeof(std::uint64_t)) return unpack_integer(value);
  std::uint64_t zigzag = 0;
  for (std::size_t i = value.size(); --i > 0;) zigzag = zigzag << 8 | static_cast<std::uint8_t>(value[i]);
  return static_cast<std::int64_t>(zigzag >> 1 ^ (0 - (zigzag & 1)));
}

double packed_real_in(std::string_view value) {
  double number = 0;
  value.copy(reinterpret_cast<char*>(&number), sizeof number, 1);
  return number;
}

std::string_view packed_text_in(std::string_view value) {
  while ((value.front() & 0x80) != 0) value.remove_prefix(1);
  return value.substr(1);
}

}  // namespace

RowSplitter::RowSplitter(const Fields& fields, std::size_t width) {
  columns_.reserve(width);
  for (std::size_t i = 0; i < width; ++i) columns_.push_back({&fields[i].type, !fields[i].type.is_real() && !fields[i].type.is_nested()});
}

ViewFilter::ViewFilter(const ViewScan& scan, const Fields& fields)
    : columns_(scan.columns),
      tested_(fields, width_for(mapped(scan.tests, &ColumnTest::column))),
      projected_(fields, width_for(scan.columns)) {
  for (const auto& [column, kind, values] : scan.tests) {
    Test& test = tests_.emplace_back(Test{column, kind, fields[column].type.storage(), {values.begin(), values.end()}});
    std::ranges::sort(test.values);
    if (!values.empty() && test.storage <= Storage::Int128) test.integer = packed_integer_in(values.front());
  }
}

[[gnu::always_inline]] inline bool ViewFilter::Test::passes(std::string_view value) const {
  using enum ColumnTest::Kind;
  if (value.front() == '\0') return kind == IsNull;
  if (values.empty()) return kind == IsNotNull;
  if (kind == In) return values.size() == 1 ? value == values.front() : std::ranges::binary_search(values, value);
  const auto compares = [this](const auto& a, const auto& b) {
    switch (kind) {
      case Less: return a < b;
      case AtMost: return a <= b;
      case Greater: return a > b;
      case AtLeast: return a >= b;
      case NotLess: return !(a < b);
      case NotAtMost: return !(a <= b);
      default: return a != b;
    }
  };
  if (storage <= Storage::Int128) return compares(packed_integer_in(value), integer);
  if (storage == Storage::Text) return compares(packed_text_in(value), packed_text_in(values.front()));
  return compares(packed_real_in(value), packed_real_in(values.front()));
}

bool ViewFilter::passes(std::string_view row) {
  tested_.split(row);
  for (const Test& test : tests_) {
    if (!test.passes(tested_[test.column])) return false;
  }
  return true;
}

void ViewFilter::project(std::string_view row, std::string& out) {
  projected_.split(row);
  for (const std::uint32_t column : columns_) out += projected_[column];
}

}  // namespace weir::rows
