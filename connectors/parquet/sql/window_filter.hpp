// Applies the conjuncts and the runtime filters of a scan to one Parquet file: to whole row groups by their statistics, and to windows of
// rows. A filter on one dictionary-encoded column is evaluated once for each entry.
//
// The operators after the scan apply all filters again, so any filter may let any row pass. One that drops few rows is suspended for a
// while. A conjunct that fails is given up, which leaves it to those operators to fail for a row that reaches them. One thread.
#pragma once

#include <deque>

#include <weir/parquet_tables/field_decoder.hpp>
#include <weir/parquet_tables/value_ranges.hpp>
#include <weir/rows/evaluator.hpp>
#include <weir/rows/row_batch.hpp>
#include <weir/tables/scan_filters.hpp>

namespace weir::rows {

using FieldDecoders = std::deque<FieldDecoder>;

class WindowFilter {
 public:
  /// The columns of the filters are indexes into `fields`, which must outlive this object.
  WindowFilter(const ScanFilters& filters, FieldDecoders& fields);

  /// Takes up the runtime filters that have become complete.
  void poll();
  /// Returns false if no row of the file's current row group can pass.
  bool may_pass_group(const ParquetFile& file) const;
  /// Returns the window with fewer selected rows. They are valid until the next call.
  RowWindow select(RowWindow window);

 private:
  struct Filter {
    ColumnList columns;
    Expression condition = {};
    Evaluator evaluator = {};
    RuntimeFilter::Keys keys = {};  // instead of a condition
    bool has_failed = false;

    VectorPtr dictionary = {};              // the last one that was tested
    std::vector<std::uint8_t> passes = {};  // for each of its entries
    bool was_coded = false;                 // in the last window

    double tested = 0;  // recent rows
    double passed = 0;
    std::uint32_t suspended = 0;  // the number of windows that it will not test
  };

  void rank();
  double cost_of(const Filter& filter) const;
  /// Returns the entries of columns_ that pass.
  const RowNumbers& test(Filter& filter, std::size_t size);
  std::size_t select_codes(Filter& filter, const ChunkDecoder& chunk, std::span<const std::uint32_t> rows);
  std::size_t select_values(Filter& filter, const RowWindow& window);

  FieldDecoders& fields_;
  std::vector<Filter> filters_;  // in the order in which they are applied
  std::vector<ColumnFilter> pending_;
  std::uint64_t windows_ = 0;
  RowNumbers selected_;
  Vectors columns_;  // by field: what a filter tests
  RowNumbers passed_;
};

}  // namespace weir::rows
