// A page that is small in the store can be large in memory and expensive to load, because its operator builds sets or queues from it. A
// table with such pages implements this interface in addition to HotTable.
#pragma once

#include <weir/state/hot_table.hpp>

namespace weir {

class UnpackedPages {
 public:
  virtual ~UnpackedPages() = default;
  /// Returns the memory that the operator uses for a resident page, outside the table.
  virtual std::size_t bytes_beside(PageId page) = 0;
};

}  // namespace weir
