// The aggregate calls of one operator, applied to many rows of many groups at once. The class lays out the cells (fixed-size accumulators)
// and bags (collections of values) of a group. For each call it derives a weight per row from the row's sign, the FILTER, NULLs and
// DISTINCT, and then runs one loop over the rows. Not thread-safe.
//
// DISTINCT is implemented as a gate in front of an aggregator: a bag of the values seen so far, which passes a value on its first
// occurrence and retracts it when its last occurrence is retracted. For append-only input, calls with the same arguments share a gate
// regardless of their FILTERs.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <vector>

#include <weir/rows/aggregator.hpp>
#include <weir/rows/packed_rows.hpp>

namespace weir::rows {

class LargeSets;

class Aggregates {
 public:
  /// The part of a group's state that belongs to one call.
  struct Part {
    std::string identity;  // that of the call
    std::string shape;
    std::uint32_t offset = 0;
    std::uint32_t bytes = 0;
    std::uint32_t number = 0;  // the ids of its lanes are derived from this
  };

  Aggregates(const std::vector<AggregateCall>& calls, Fields input, RowType::Signs signs);
  /// Tells user-defined functions their task, which must outlive this object.
  void open(const OperatorContext& task);

  std::size_t size() const { return aggregators_.size(); }
  /// The size of a group's cells; a multiple of 8.
  std::size_t cell_bytes() const { return cell_bytes_; }
  bool has_bags() const { return !bag_kinds_.empty(); }
  bool has_hosted_bags() const;
  /// Returns null if no call needs a bag.
  std::unique_ptr<Bags> make_bags() const;
  std::span<const Lane> lanes() const { return lanes_; }
  /// The last of lanes(), which are those of DISTINCT.
  std::span<const Lane> distinct_lanes() const { return lanes().subspan(gates_.empty() ? lanes_.size() : gates_.front().first_lane); }
  RowType::Signs signs() const { return signs_; }
  /// Borrows the sets. The groups that are attached to them must not be merged.
  void use(LargeSets& sets) { large_sets_ = &sets; }
  /// Returns true if all calls use only cells, and their results do not depend on the order of adding and merging.
  bool commutes() const;
  /// The same, ignoring the calls that keep a set of values: those with DISTINCT, and those with a sorted bag, such as PERCENTILE.
  bool commutes_but_for_values() const;
  /// Returns true if there are such calls, and all of them can retract a value exactly. With DISTINCT, these are counts, and exact sums and
  /// averages.
  bool values_slide() const;

  const std::vector<Part>& parts() const { return parts_; }
  /// Assigns a new number to each part. Call it before any journal is written.
  void renumber(std::span<const std::uint32_t> numbers);

  /// The weights are the rows' signs, or 0 for rows to skip.
  void add(const WeightedRows& rows);
  void merge(Group to, Group from);
  void merge_but_for_values(Group to, Group from);

  /// These two require values_slide(). The first adds the values of a slice to `total`, or retracts them.
  /// `slices_with` has one entry per call, which counts the slices that contain each value.
  void slide_values(Group total, std::span<CountedValues> slices_with, Group slice, Sign sign);
  /// Returns `to` with the results that `from` has for those calls. If there are sorted bags, it borrows all bags of `from`, and empties
  /// those of the other calls, so that slices can be merged into them.
  Group lend_values(Group to, Group from);

  /// Appends the result of each group to the vector of each call.
  void append_results(std::span<const Group> groups, std::span<Vector> out);
  /// The same in two steps, for callers that ask for one group at a time. Groups may change in between.
  void request_results(std::span<const Group> groups, std::span<Vector> out);
  void collect_results(std::span<Vector> out);
  std::vector<Vector> make_results() const;

 private:
  struct Gate {
    ColumnList arguments;
    std::vector<std::size_t> calls;  // indexed by the call's bit
    std::size_t first_lane = 0;
  };

  void place(std::size_t call);
  static bool slides_bag(const Aggregator& one) { return one.needs.bag == BagKind::Sorted; }
  static bool keeps_values(const Aggregator& one) { return one.call.distinct || slides_bag(one); }
  std::span<const Sign> weigh(const AggregateCall& call, const WeightedRows& rows);
  void hash_values(const Gate& gate, const WeightedRows& rows);
  void add_marked(const Gate& gate, const WeightedRows& rows);
  void add_counted(const Gate& gate, const WeightedRows& rows);
  void add_with_large_sets(const Gate& gate, const WeightedRows& rows);
  std::uint64_t mark(const Gate& gate, Bags& bags, const HashedValue& value, std::uint64_t bits);
  int count(const Gate& gate, Bags& bags, const HashedValue& value, std::int64_t more);
  void add_fresh(const Gate& gate, const WeightedRows& rows, Sign sign = 1);
  void merge_gate(const Gate& gate, Group to, Group from);
  Vectors columns_of_values(const Gate& gate, std::span<std::string_view> values) const;

  Fields input_;
  RowType::Signs signs_;
  std::vector<std::unique_ptr<Aggregator>> aggregators_;
  std::vector<Gate> gates_;
  std::vector<BagKind> bag_kinds_;
  std::vector<Lane> lanes_;  // the lanes of one bag are adjacent
  std::vector<Part> parts_;
  std::size_t cell_bytes_ = 0;
  LargeSets* large_sets_ = nullptr;

  // Scratch space for add(), with one entry per row.
  std::vector<Sign> weights_;
  std::vector<std::uint64_t> bits_;  // the calls behind a gate that the row counts for
  std::vector<HashedValue> values_;
  PackedRows packed_;
};

}  // namespace weir::rows
