// The interface of an operator that stores the rows of a materialized view and serves them as of a checkpoint. Its task finds it by
// dynamic_cast, and calls it between two batches on the task's thread. Columns, filters and rows are opaque bytes to the engine.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <weir/dataflow/operator.hpp>

namespace weir {

/// The name prefix of such an operator, which is a sink. Readers do not disturb jobs that have none.
inline constexpr std::string_view kViewPrefix = "view/";

struct ViewPage {
  std::string rows;
  std::uint64_t next = 0;  // where the next page begins; 0: this is the last
};

struct PageWanted {
  CheckpointId checkpoint = 0;  // an aligned checkpoint, or 0 for the rows at the time of the first page
  std::uint64_t from = 0;       // 0 for the first page, and then the `next` of the one before
  std::string_view filter;      // rows that do not pass it are left out
};

/// A complete aligned checkpoint, which has no rows in flight.
struct ViewCut {
  CheckpointId checkpoint = 0;  // 0: there is none
  Duration age{0};
};

class KeptView {
 public:
  virtual ~KeptView() = default;

  virtual const std::string& view_name() const = 0;
  virtual const std::string& view_columns() const = 0;
  /// Announces an aligned checkpoint, before the operator's on_complete() for it.
  virtual void on_cut(CheckpointId checkpoint) = 0;
  /// Retains the rows of the newest aligned checkpoint, and of later ones, for as long as a query may take.
  virtual ViewCut hold() = 0;
  /// Empty if the requested rows are no longer retained.
  virtual std::optional<ViewPage> read(const PageWanted& wanted) = 0;
};

/// An operator that passes its calls on to another one.
class OperatorWrapper {
 public:
  virtual ~OperatorWrapper() = default;
  virtual Operator& wrapped() = 0;
};

}  // namespace weir
