// An operator that keeps the rows of a materialized view, and shows them as they were at a checkpoint. Its task finds it by
// dynamic_cast, and calls it between two batches, on the task's thread. The engine passes columns, filters and rows on as bytes.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <weir/dataflow/operator.hpp>

namespace weir {

/// The name of such an operator begins so, and it is a sink. Jobs without one are not disturbed by readers.
inline constexpr std::string_view kViewPrefix = "view/";

struct ViewPage {
  std::string rows;
  std::uint64_t next = 0;  // where the next page begins; 0: this is the last
};

struct PageWanted {
  CheckpointId checkpoint = 0;  // a cut; 0: the rows as they are when the first page is read
  std::uint64_t from = 0;       // 0 for the first page, and then the `next` of the one before
  std::string_view filter;      // rows that do not pass it are left out
};

/// A complete checkpoint without rows in flight.
struct ViewCut {
  CheckpointId checkpoint = 0;  // 0: there is none
  Duration age{0};
};

class KeptView {
 public:
  virtual ~KeptView() = default;

  virtual const std::string& view_name() const = 0;
  virtual const std::string& view_columns() const = 0;
  /// Comes before the operator's on_complete() of that checkpoint.
  virtual void on_cut(CheckpointId checkpoint) = 0;
  /// Keeps the rows of the newest cut, and of later ones, for as long as a query may take.
  virtual ViewCut hold() = 0;
  /// Empty if these rows are not kept.
  virtual std::optional<ViewPage> read(const PageWanted& wanted) = 0;
};

/// An operator that passes its calls on to another one.
class OperatorWrapper {
 public:
  virtual ~OperatorWrapper() = default;
  virtual Operator& wrapped() = 0;
};

}  // namespace weir
