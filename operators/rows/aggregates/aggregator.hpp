// One aggregate function, specialized for one storage type of its argument. It holds no state itself. Its state for a group is a range of
// the group's cells, initially zero, and possibly a bag. Each call processes many rows. Not thread-safe.
#pragma once

#include <cstddef>
#include <cstring>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include <weir/rows/aggregate_call.hpp>
#include <weir/rows/bags.hpp>
#include <weir/rows/sql_state.hpp>

namespace weir {
class OperatorContext;
}

namespace weir::rows {

/// Pointers to the aggregate state of one group.
struct Group {
  char* cells = nullptr;
  Bags* bags = nullptr;  // null if no aggregate has a bag
};

/// Row first + i of the columns belongs to groups[i]. Weight 1 adds it, -1 retracts it, and 0 skips it.
struct WeightedRows {
  const Vectors& columns;
  std::size_t first = 0;
  std::span<const Sign> weights;
  const Group* groups = nullptr;
  bool of_one_group = false;  // all rows have the same group, so a loop may keep its cell in a register
};

class Aggregator {
 public:
  struct Needs {
    std::string shape;  // state that was stored under another shape cannot be read
    std::size_t cell_bytes = 0;
    std::optional<BagKind> bag = {};
    bool commutes = false;  // the result does not depend on the order in which rows are added and groups are merged
  };

  Aggregator(AggregateCall its_call, Needs its_needs) : call(std::move(its_call)), needs(std::move(its_needs)) {}
  Aggregator(const Aggregator&) = delete;
  Aggregator& operator=(const Aggregator&) = delete;
  virtual ~Aggregator() = default;

  virtual void add(const WeightedRows& rows) = 0;
  virtual void merge(Group to, Group from) = 0;
  virtual void append_results(std::span<const Group> groups, Vector& out) = 0;

  /// For functions that run in another process, which answers many requests at once. Results are in `out` only after collect_results().
  virtual void open(const OperatorContext& /*task*/) {}
  virtual void request_results(std::span<const Group> groups, Vector& out) { append_results(groups, out); }
  virtual void collect_results(Vector& /*out*/) {}

  const AggregateCall call;
  const Needs needs;
  std::size_t offset = 0;  // of its cell within the group's cells
  Lane lane;

 protected:
  /// Throws PermanentFailure with the call's location.
  [[noreturn]] void fail(const std::string& message, SqlState state = sqlstate::kInvalidParameterValue) const;
  [[noreturn]] void fail_second_row() const;
};

/// Returns the aggregator for a call that needs only a cell, and otherwise null. The caller handles FILTER, DISTINCT and NULLs.
std::unique_ptr<Aggregator> make_cell_aggregator(const AggregateCall& call, const Fields& input, RowType::Signs signs);
/// Returns the aggregator for any other call.
std::unique_ptr<Aggregator> make_bag_aggregator(const AggregateCall& call, RowType::Signs signs);
std::unique_ptr<Aggregator> make_user_aggregator(const AggregateCall& call, RowType::Signs signs);

/// Returns a text that is equal for types whose packed values are compatible, such as INT and BIGINT, or strings of any length. It is
/// stored.
std::string packed_shape(const DataType& type);

/// Cells are aligned to 8 bytes only.
template <class T>
T load_cell(const char* at) {
  T value;
  std::memcpy(&value, at, sizeof value);
  return value;
}
template <class T>
void store_cell(char* at, T value) {
  std::memcpy(at, &value, sizeof value);
}

}  // namespace weir::rows
