// One aggregate function for one storage of its argument. It keeps nothing itself: what it knows of a group lies in the group's cells, of
// which it has some bytes that begin as zeros, and perhaps in a bag. It is called once for many rows. One thread.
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

namespace weir::rows {

/// Where the aggregates of a group are. Borrowed.
struct Group {
  char* cells = nullptr;
  Bags* bags = nullptr;  // null where no aggregate has one
};

/// Row first + i of the columns goes to groups[i]: with the weight 1 it is added, with -1 taken back, and with 0 passed over.
struct WeightedRows {
  const Vectors& columns;
  std::size_t first = 0;
  std::span<const Sign> weights;
  const Group* groups = nullptr;
  bool of_one_group = false;  // a loop may then keep its cell in a register
};

class Aggregator {
 public:
  struct Needs {
    std::string shape;  // what was stored under another shape cannot be read
    std::size_t cell_bytes = 0;
    std::optional<BagKind> bag = {};
    bool commutes = false;  // the result is the same in whatever order rows are added and groups are merged
  };

  Aggregator(AggregateCall its_call, Needs its_needs) : call(std::move(its_call)), needs(std::move(its_needs)) {}
  Aggregator(const Aggregator&) = delete;
  Aggregator& operator=(const Aggregator&) = delete;
  virtual ~Aggregator() = default;

  virtual void add(const WeightedRows& rows) = 0;
  virtual void merge(Group to, Group from) = 0;
  virtual void append_results(std::span<const Group> groups, Vector& out) = 0;

  const AggregateCall call;
  const Needs needs;
  std::size_t offset = 0;  // of its cell
  Lane lane;

 protected:
  /// Throws PermanentFailure with the call's place.
  [[noreturn]] void fail(const std::string& message) const;
  [[noreturn]] void fail_second_row() const;
};

/// The aggregator of a call that needs only a cell, or null. FILTER, DISTINCT and leaving out NULLs are the caller's business.
std::unique_ptr<Aggregator> make_cell_aggregator(const AggregateCall& call, const Fields& input, RowType::Signs signs);
/// The same for all other calls.
std::unique_ptr<Aggregator> make_bag_aggregator(const AggregateCall& call, RowType::Signs signs);

/// Equal for types whose values mean the same when they are packed: INT and BIGINT, or texts of any length.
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
