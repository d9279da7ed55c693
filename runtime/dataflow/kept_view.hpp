// An operator that keeps the rows of a materialized view, and shows them as they were at a checkpoint. Its task finds it by
// dynamic_cast, and calls it between two batches, on the task's thread. The engine passes columns and rows on as bytes.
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

class KeptView {
 public:
  virtual ~KeptView() = default;

  virtual const std::string& view_name() const = 0;
  virtual const std::string& view_columns() const = 0;
  /// Keeps the rows of the newest complete checkpoint, and of later ones, for as long as a query may take.
  virtual void hold() = 0;
  /// The first page is at 0. Empty if the rows of that checkpoint are not kept.
  virtual std::optional<ViewPage> read(CheckpointId checkpoint, std::uint64_t from) const = 0;
};

/// An operator that passes its calls on to another one.
class OperatorWrapper {
 public:
  virtual ~OperatorWrapper() = default;
  virtual Operator& wrapped() = 0;
};

}  // namespace weir
