// Aggregates for one group at a time, for operators that iterate over rows themselves, such as the frame of an OVER or the rows of a match.
//
//   Accumulators sums(calls, input_fields, RowType::Signs::Some);
//   Accumulator frame = sums.make();
//   sums.add(frame, batch.columns, row);  sums.retract(frame, older.columns, oldest);  sums.append_results(frame, out);
//
// Adding and retracting a row take constant or logarithmic time. Not thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <weir/rows/aggregate_call.hpp>

namespace weir {
class OperatorContext;
}

namespace weir::rows {

class Aggregates;
class Bags;

/// The state of all calls for one group. Only the Accumulators that created it can interpret it. It is move-only; to copy it, merge it into
/// an empty one.
class Accumulator {
 public:
  Accumulator();
  Accumulator(Accumulator&& other) noexcept;
  Accumulator& operator=(Accumulator&& other) noexcept;
  ~Accumulator();

 private:
  friend class Accumulators;
  std::vector<std::int64_t> cells_;
  std::unique_ptr<Bags> bags_;
};

class Accumulators {
 public:
  /// The calls refer to columns of `input`. Rows can be retracted only with Signs::Some, in which case MIN, MAX, FIRST_VALUE and LAST_VALUE
  /// store all values.
  Accumulators(const std::vector<AggregateCall>& calls, const Fields& input, RowType::Signs signs);
  ~Accumulators();
  /// Tells user-defined functions their task, which must outlive this object.
  void open(const OperatorContext& task);

  /// Returns the accumulator of an empty group.
  Accumulator make() const;
  void clear(Accumulator& group) const;

  /// Adds `count` rows starting at `row`. Only the columns that the calls use are read; the others may be null.
  void add(Accumulator& group, const Vectors& columns, std::size_t row, std::size_t count = 1);
  /// Retracts rows. Among equal values, the oldest is removed.
  void retract(Accumulator& group, const Vectors& columns, std::size_t row, std::size_t count = 1);
  /// Has the same effect as adding the rows of `from` after those of `to`.
  void merge(Accumulator& to, const Accumulator& from);

  /// Appends the result of each call to the corresponding vector.
  void append_results(const Accumulator& group, std::span<Vector> out);
  /// The same in two steps, which lets a user-defined function compute many results at once. Groups may change in between.
  void request_results(const Accumulator& group, std::span<Vector> out);
  void collect_results(std::span<Vector> out);

  /// Serializes the accumulator, appending to `out`.
  void save(const Accumulator& group, std::string& out) const;
  /// Consumes what save() wrote from the front of `bytes`. Throws Failure if they are truncated.
  Accumulator load(std::string_view& bytes) const;
  /// Describes the serialized format, for OperatorState::label. Bytes can be loaded only under the shape that they were saved with.
  std::string shape() const;

 private:
  void change(Accumulator& group, const Vectors& columns, std::size_t row, std::size_t count, Sign sign);

  std::unique_ptr<Aggregates> aggregates_;
};

}  // namespace weir::rows
