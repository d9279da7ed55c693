// The requests that a node sends to the tasks of a materialized view, as the `filter` of a PageWanted, and their replies. All numbers and
// values are packed (packed_rows.hpp).
//
//   request     := 0 kind body | filter
//   filter      := (column n value{n})*            the only request up to 0.17; its reply is a page of whole rows
//   page        := (count row)*
//   description := columns [partitioning [version]]  what a task reports of a view; up to 0.17 only the columns
//
//   kind      body          reply
//   Scan      ViewScan      checkpoint age_ms page
//   Hold                                           keeps the checkpoint for another kLongestQuery
//   Cuts                    CutSummary*            the aligned checkpoints from the given one on
//   Changes   ChangeRange   digest page            the changes after the given checkpoint, with signed counts
//
// Values. Unpacking throws Failure.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <weir/rows/row_keys.hpp>
#include <weir/rows/sort_key.hpp>
#include <weir/state/key_group.hpp>

namespace weir::rows {

/// The size at which a page ends. Building one blocks a task for about a millisecond.
inline constexpr std::size_t kViewPageBytes = 512 << 10;

enum class ViewRequest : std::uint8_t { Scan, Hold, Cuts, Changes };

/// The version of the scans that this release evaluates. Version 0 is release 0.18, which has no order and no tests from NotIn on.
inline constexpr std::uint32_t kViewScanVersion = 1;

/// A condition on one column, or a combination of such conditions. NULL passes only IsNull. NaN passes only the negated tests.
struct ColumnTest {
  enum class Kind : std::uint8_t {
    In,
    NotEqual,
    Less,
    AtMost,
    Greater,
    AtLeast,
    IsNull,
    IsNotNull,
    NotLess,
    NotAtMost,
    NotIn,
    Like,
    NotLike,
    AnyOf,
    AllOf
  };
  std::uint32_t column = 0;
  Kind kind = Kind::In;
  std::vector<std::string> values = {};  // packed, and not NULL; a comparison and a LIKE have one
  std::vector<ColumnTest> parts = {};    // of AnyOf and AllOf
};

/// Returns the test for `column OP value`, where OP is one of SQL's six comparisons.
std::optional<ColumnTest::Kind> comparison_test(std::string_view name);
/// Returns the test for `value OP column`.
ColumnTest::Kind mirrored(ColumnTest::Kind kind);
/// Returns the same comparison for PostgreSQL, in which NaN is greater than all numbers.
ColumnTest::Kind with_nan_last(ColumnTest::Kind kind);
/// False for NaN, and for zero in a list: lists compare bytes, and those of 0.0 and -0.0 differ.
bool is_testable_real(double value, ColumnTest::Kind kind);
/// True for a short, valid LIKE pattern that means the same with a backslash as its escape. It must not have the wildcard `_`, whose
/// meaning depends on the dialect.
bool is_testable_pattern(std::string_view pattern, std::string_view escape);

struct ViewScan {
  ColumnList columns = {};  // without columns, a page has only a count
  std::vector<ColumnTest> tests = {};
  std::int64_t limit = std::numeric_limits<std::int64_t>::max();  // the task may stop after this many rows
  bool or_newer = false;                                          // the task reads its newest aligned checkpoint if that is newer
  std::vector<SortColumn> order = {};  // with it, a page has at least its first `limit` rows in this order, but is not sorted

  /// Also adds the equalities that an AnyOf implies, which indexes can use.
  void add(ColumnTest test);
  /// The oldest version that can evaluate it.
  std::uint32_t version() const;
  /// Returns a scan of version 0 that finds at least the same rows.
  ViewScan widened() const;
};

/// A digest is the sum of the rows' hashes, modulo 2^64, so those of tasks and of changes add up.
struct CutSummary {
  std::uint64_t checkpoint = 0;
  std::uint64_t digest = 0;          // of the rows at this checkpoint
  std::uint64_t changes_digest = 0;  // of the logged changes between the requested checkpoint and this one
  std::uint64_t changes_bytes = 0;
};

/// Selects a part of the changes by the rows' hashes, so that it does not depend on the job's parallelism.
struct ChangeRange {
  std::uint64_t until = 0;  // a checkpoint
  std::int64_t sign = -1;   // -1 for the retractions, 1 for the insertions
  std::uint64_t part = 0;
  std::uint64_t parts = 1;
};

/// Which rows of a view a task has.
struct ViewPartitioning {
  ColumnList columns;
  KeyOwnership ownership;
  std::uint32_t scan_version = kViewScanVersion;
};

std::string packed_request(ViewRequest kind);
std::string packed_request(const ViewScan& scan);
std::string packed_request(const ChangeRange& range);
std::string packed_filter(const ViewScan& scan);
std::string packed_cuts(const std::vector<CutSummary>& cuts);
std::string packed_partitioning(const ViewPartitioning& partitioning);

/// Consumes the beginning of a request. Returns nullopt for a filter.
std::optional<ViewRequest> take_request_kind(std::string_view& request);
ViewScan unpacked_scan(std::string_view body, const Fields& fields);
ViewScan unpacked_filter(std::string_view filter, const Fields& fields);
ChangeRange unpacked_range(std::string_view body);
std::vector<CutSummary> unpacked_cuts(std::string_view reply);
ViewPartitioning unpacked_partitioning(std::string_view bytes);

/// Consumes one number.
template <class Number = std::uint64_t>
Number take_packed(std::string_view& bytes) {
  return static_cast<Number>(unpack_integer(bytes));
}

/// Returns the scan of all rows and columns.
ViewScan whole_scan(const Fields& fields);

/// The entries of a page, which they borrow.
struct PageEntries {
  std::vector<std::int64_t> counts;
  std::vector<std::string_view> rows;
};
PageEntries entries_of_page(std::string_view page, const Fields& fields);

}  // namespace weir::rows
