#include <weir/rows/view_requests.hpp>

#include <numeric>

#include <weir/rows/view_filter.hpp>

namespace weir::rows {
namespace {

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

}  // namespace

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
  for (const ColumnTest& test : scan.tests) {
    pack_numbers(bytes, test.kind);
    pack_column_test(bytes, test);
  }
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
  pack_numbers(bytes, partitioning.ownership.range.first, partitioning.ownership.range.end, partitioning.ownership.groups);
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
  while (!body.empty()) scan.tests.push_back(take_column_test(body, take_packed<ColumnTest::Kind>(body), fields));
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
  return {take_column_list(bytes), {{take_packed<KeyGroup>(bytes), take_packed<KeyGroup>(bytes)}, take_packed<KeyGroup>(bytes)}};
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
