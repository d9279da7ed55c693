// Aggregates of one group of rows at a time, for operators that walk rows themselves: the frame of an OVER, the rows of a match.
//
//   Accumulators sums(calls, input_fields, RowType::Signs::Some);
//   Accumulator frame = sums.make();
//   sums.add(frame, batch.columns, row);  sums.take_back(frame, older.columns, oldest);  sums.append_results(frame, out);
//
// Adding and taking back take constant or logarithmic time. One thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <weir/rows/aggregate_call.hpp>

namespace weir::rows {

class Aggregates;
class Bags;

/// What all the calls know of one group. It means something only to the Accumulators that made it. Moved, and copied by merging.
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
  /// The calls name columns of `input`. Rows can be taken back only with Signs::Some, under which MIN, MAX, FIRST_VALUE and LAST_VALUE
  /// keep all values.
  Accumulators(const std::vector<AggregateCall>& calls, const Fields& input, RowType::Signs signs);
  ~Accumulators();

  /// Of no rows.
  Accumulator make() const;
  void clear(Accumulator& group) const;

  /// Adds `count` rows from `row` on. Only the columns that the calls name are looked at; the others may be null.
  void add(Accumulator& group, const Vectors& columns, std::size_t row, std::size_t count = 1);
  /// Of equal values the one that came first goes.
  void take_back(Accumulator& group, const Vectors& columns, std::size_t row, std::size_t count = 1);
  /// As if the rows of `from` were added behind those of `to`.
  void merge(Accumulator& to, const Accumulator& from);

  /// Adds an entry to each vector, one for each call.
  void append_results(const Accumulator& group, std::span<Vector> out);

  /// Appends all of it as bytes.
  void save(const Accumulator& group, std::string& out) const;
  /// Takes what save() appended off the front of the bytes. Throws Failure when they end too early.
  Accumulator load(std::string_view& bytes) const;
  /// Bytes can be loaded only where this is the same as where they were saved: a text for OperatorState::label.
  std::string shape() const;

 private:
  void change(Accumulator& group, const Vectors& columns, std::size_t row, std::size_t count, Sign sign);

  std::unique_ptr<Aggregates> aggregates_;
};

}  // namespace weir::rows
