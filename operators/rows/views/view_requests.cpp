#include <weir/rows/view_requests.hpp>

#include <cmath>
#include <map>
#include <numeric>

#include <weir/rows/view_filter.hpp>

namespace weir::rows {
namespace {

constexpr std::uint64_t kSortColumnTag = 64;        // in place of the kind of a test
constexpr std::size_t kLongestTestedPattern = 200;  // bytes; matching may cost that much for each byte of a value

void pack_numbers(std::string& out, auto... numbers) { (pack_integer(static_cast<Int128>(numbers), out), ...); }

void pack_column_list(std::string& out, const ColumnList& columns) {
  pack_numbers(out, columns.size());
  for (const std::uint32_t column : columns) pack_numbers(out, column);
}

ColumnList take_column_list(std::string_view& bytes) {
  ColumnList columns;
  for (std::uint64_t left = take_packed(bytes); left > 0; --left) columns.push_back(take_packed<std::uint32_t>(bytes));
  return columns;
}

void check_view_column(std::uint32_t column, const Fields& fields) {
  if (column >= fields.size()) throw Failure("a query asks for a column that the view does not have");
}

void pack_column_test(std::string& out, const ColumnTest& test) {
  pack_numbers(out, test.column, test.values.size());
  for (const std::string& value : test.values) out += value;
}

ColumnTest take_column_test(std::string_view& bytes, ColumnTest::Kind kind, const Fields& fields) {
  ColumnTest test{take_packed<std::uint32_t>(bytes), kind};
  check_view_column(test.column, fields);
  for (std::uint64_t left = take_packed(bytes); left > 0; --left) test.values.emplace_back(take_value(bytes, fields[test.column].type));
  return test;
}

void pack_test_tree(std::string& out, const ColumnTest& test) {
  pack_numbers(out, test.kind);
  if (test.kind < ColumnTest::Kind::AnyOf) return pack_column_test(out, test);
  pack_numbers(out, test.parts.size());
  for (const ColumnTest& part : test.parts) pack_test_tree(out, part);
}

ColumnTest take_test_tree(std::string_view& bytes, ColumnTest::Kind kind, const Fields& fields) {
  if (kind < ColumnTest::Kind::AnyOf) return take_column_test(bytes, kind, fields);
  ColumnTest test{.kind = kind};
  for (std::uint64_t left = take_packed(bytes); left > 0; --left)
    test.parts.push_back(take_test_tree(bytes, take_packed<ColumnTest::Kind>(bytes), fields));
  return test;
}

/// Returns the columns that have one of a list of values in every row that passes.
std::map<std::uint32_t, std::vector<std::string>> implied_values(const ColumnTest& test) {
  std::map<std::uint32_t, std::vector<std::string>> implied;
  if (test.kind == ColumnTest::Kind::In) implied.emplace(test.column, test.values);
  for (const ColumnTest& part : test.parts) {
    auto of_part = implied_values(part);
    if (test.kind == ColumnTest::Kind::AllOf || &part == test.parts.data()) {
      implied.merge(of_part);
      continue;
    }
    std::erase_if(implied, [&](const auto& entry) { return !of_part.contains(entry.first); });
    for (auto& [column, values] : implied) std::ranges::move(of_part[column], std::back_inserter(values));
  }
  return implied;
}

bool needs_scan_version_1(const ColumnTest& test) { return test.kind >= ColumnTest::Kind::NotIn; }

}  // namespace

void ViewScan::add(ColumnTest test) {
  if (test.kind == ColumnTest::Kind::AllOf) {
    for (ColumnTest& part : test.parts) add(std::move(part));
    return;
  }
  if (test.kind == ColumnTest::Kind::AnyOf) {
    for (auto& [column, values] : implied_values(test)) {
      std::ranges::sort(values);
      values.erase(std::ranges::unique(values).begin(), values.end());
      tests.push_back({column, ColumnTest::Kind::In, std::move(values)});
    }
  }
  tests.push_back(std::move(test));
}

std::uint32_t ViewScan::version() const { return order.empty() && std::ranges::none_of(tests, needs_scan_version_1) ? 0 : 1; }

ViewScan ViewScan::widened() const {
  ViewScan scan{.columns = columns, .tests = tests, .or_newer = or_newer};
  std::erase_if(scan.tests, needs_scan_version_1);
  return scan;
}

ColumnTest::Kind with_nan_last(ColumnTest::Kind kind) {
  if (kind == ColumnTest::Kind::Greater) return ColumnTest::Kind::NotAtMost;
  return kind == ColumnTest::Kind::AtLeast ? ColumnTest::Kind::NotLess : kind;
}

bool is_testable_real(double value, ColumnTest::Kind kind) {
  return !std::isnan(value) && (value != 0 || (kind != ColumnTest::Kind::In && kind != ColumnTest::Kind::NotIn));
}

bool is_testable_pattern(std::string_view pattern, std::string_view escape) {
  if (pattern.size() > kLongestTestedPattern || escape.size() > 1) return false;
  if (escape != "\\") return pattern.find_first_of("_\\" + std::string(escape)) == std::string_view::npos;
  for (std::size_t at = pattern.find_first_of("_\\"); at != std::string_view::npos; at = pattern.find_first_of("_\\", at + 2)) {
    if (pattern[at] == '_' || pattern.find_first_of("%_\\", at + 1) != at + 1) return false;
  }
  return true;
}

std::optional<ColumnTest::Kind> comparison_test(std::string_view name) {
  using enum ColumnTest::Kind;
  if (name == "=") return In;
  if (name == "<>") return NotEqual;
  if (name == "<") return Less;
  if (name == "<=") return AtMost;
  if (name == ">") return Greater;
  return name == ">=" ? std::optional(AtLeast) : std::nullopt;
}

ColumnTest::Kind mirrored(ColumnTest::Kind kind) {
  using enum ColumnTest::Kind;
  switch (kind) {
    case Less: return Greater;
    case AtMost: return AtLeast;
    case Greater: return Less;
    case AtLeast: return AtMost;
    default: return kind;
  }
}

std::string packed_request(ViewRequest kind) {
  std::string bytes(1, '\0');
  pack_numbers(bytes, kind);
  return bytes;
}

std::string packed_request(const ViewScan& scan) {
  std::string bytes = packed_request(ViewRequest::Scan);
  pack_column_list(bytes, scan.columns);
  pack_numbers(bytes, scan.limit, scan.or_newer);
  for (const ColumnTest& test : scan.tests) pack_test_tree(bytes, test);
  for (const SortColumn& key : scan.order) pack_numbers(bytes, kSortColumnTag, key.column, key.descending, key.nulls_last);
  return bytes;
}

std::string packed_request(const ChangeRange& range) {
  std::string bytes = packed_request(ViewRequest::Changes);
  pack_numbers(bytes, range.until, range.sign, range.part, range.parts);
  return bytes;
}

std::string packed_filter(const ViewScan& scan) {
  std::string bytes;
  for (const ColumnTest& test : scan.tests) {
    if (test.kind == ColumnTest::Kind::In) pack_column_test(bytes, test);
  }
  return bytes;
}

std::string packed_cuts(const std::vector<CutSummary>& cuts) {
  std::string bytes;
  for (const CutSummary& cut : cuts) pack_numbers(bytes, cut.checkpoint, cut.digest, cut.changes_digest, cut.changes_bytes);
  return bytes;
}

std::string packed_partitioning(const ViewPartitioning& partitioning) {
  std::string bytes;
  pack_column_list(bytes, partitioning.columns);
  pack_numbers(bytes, partitioning.ownership.range.first, partitioning.ownership.range.end, partitioning.ownership.groups,
               partitioning.scan_version);
  return bytes;
}

std::optional<ViewRequest> take_request_kind(std::string_view& request) {
  if (!request.starts_with('\0')) return std::nullopt;
  request.remove_prefix(1);
  return take_packed<ViewRequest>(request);
}

ViewScan unpacked_scan(std::string_view body, const Fields& fields) {
  ViewScan scan{take_column_list(body), {}, take_packed<std::int64_t>(body), take_packed<bool>(body)};
  for (const std::uint32_t column : scan.columns) check_view_column(column, fields);
  while (!body.empty()) {
    const std::uint64_t tag = take_packed(body);
    if (tag == kSortColumnTag) scan.order.push_back({take_packed<std::uint32_t>(body), take_packed<bool>(body), take_packed<bool>(body)});
    else scan.tests.push_back(take_test_tree(body, static_cast<ColumnTest::Kind>(tag), fields));
  }
  for (const SortColumn& key : scan.order) check_view_column(key.column, fields);
  return scan;
}

ViewScan unpacked_filter(std::string_view filter, const Fields& fields) {
  ViewScan scan = whole_scan(fields);
  while (!filter.empty()) scan.tests.push_back(take_column_test(filter, ColumnTest::Kind::In, fields));
  return scan;
}

ChangeRange unpacked_range(std::string_view body) {
  const ChangeRange range{take_packed(body), take_packed<std::int64_t>(body), take_packed(body), take_packed(body)};
  if (range.part >= range.parts) throw Failure("a subscription asks for a part of the changes that does not exist");
  return range;
}

std::vector<CutSummary> unpacked_cuts(std::string_view reply) {
  std::vector<CutSummary> cuts;
  while (!reply.empty()) cuts.push_back({take_packed(reply), take_packed(reply), take_packed(reply), take_packed(reply)});
  return cuts;
}

ViewPartitioning unpacked_partitioning(std::string_view bytes) {
  return {take_column_list(bytes),
          {{take_packed<KeyGroup>(bytes), take_packed<KeyGroup>(bytes)}, take_packed<KeyGroup>(bytes)},
          bytes.empty() ? 0 : take_packed<std::uint32_t>(bytes)};
}

ViewScan whole_scan(const Fields& fields) {
  ViewScan scan{ColumnList(fields.size())};
  std::iota(scan.columns.begin(), scan.columns.end(), 0U);
  return scan;
}

PageEntries entries_of_page(std::string_view page, const Fields& fields) {
  PageEntries entries;
  RowSplitter splitter(fields, fields.size());
  while (!page.empty()) {
    entries.counts.push_back(take_packed<std::int64_t>(page));
    entries.rows.push_back(page.substr(0, splitter.split(page)));
    page.remove_prefix(entries.rows.back().size());
  }
  return entries;
}

}  // namespace weir::rows
