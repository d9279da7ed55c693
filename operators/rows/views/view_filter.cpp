#include <weir/rows/view_filter.hpp>

namespace weir::rows {

RowSplitter::RowSplitter(const Fields& fields, std::size_t width) {
  columns_.reserve(width);
  for (std::size_t i = 0; i < width; ++i) columns_.push_back({&fields[i].type, !fields[i].type.is_real() && !fields[i].type.is_nested()});
}

ViewFilter::ViewFilter(const ViewScan& scan, const Fields& fields)
    : columns_(scan.columns),
      tests_(mapped(scan.tests, [&](const ColumnTest& test) { return prepare(test, fields); })),
      tested_(fields, tested_width_),
      projected_(fields, width_for(scan.columns)) {}

ViewFilter::Test ViewFilter::prepare(const ColumnTest& test, const Fields& fields) {
  const auto& [column, kind, values, parts] = test;
  ++cost_;
  tested_width_ = std::max(tested_width_, std::size_t{column} + 1);
  Test prepared{column, kind, fields[column].type.storage(), {values.begin(), values.end()}};
  std::ranges::sort(prepared.values);
  if (!values.empty() && prepared.storage <= Storage::Int128) prepared.integer = packed_integer_in(values.front());
  if (kind == ColumnTest::Kind::Like || kind == ColumnTest::Kind::NotLike) prepared.pattern.emplace(packed_text_in(values.at(0)), "\\");
  for (const ColumnTest& part : parts) prepared.parts.push_back(prepare(part, fields));
  return prepared;
}

[[gnu::always_inline]] inline bool ViewFilter::Test::passes(const RowSplitter& row) const {
  using enum ColumnTest::Kind;
  if (kind >= AnyOf) return parts_pass(row);
  const std::string_view value = row[column];
  if (value.front() == '\0') return kind == IsNull;
  if (values.empty()) return kind == IsNotNull;
  if (kind == In || kind == NotIn)
    return (values.size() == 1 ? value == values.front() : std::ranges::binary_search(values, value)) == (kind == In);
  if (pattern) return pattern->matches(packed_text_in(value)) == (kind == Like);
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

bool ViewFilter::Test::parts_pass(const RowSplitter& row) const {
  const bool decisive = kind == ColumnTest::Kind::AnyOf;
  for (const Test& part : parts) {
    if (part.passes(row) == decisive) return decisive;
  }
  return !decisive;
}

bool ViewFilter::passes(std::string_view row) {
  tested_.split(row);
  for (const Test& test : tests_) {
    if (!test.passes(tested_)) return false;
  }
  return true;
}

void ViewFilter::project(std::string_view row, std::string& out) {
  projected_.split(row);
  for (const std::uint32_t column : columns_) out += projected_[column];
}

}  // namespace weir::rows
