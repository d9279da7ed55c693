// A page that is small in the store may be large in memory, and dear to load: its operator builds sets or queues from it. A table of such
// pages implements this beside HotTable.
#pragma once

#include <weir/state/hot_table.hpp>

namespace weir {

class UnpackedPages {
 public:
  virtual ~UnpackedPages() = default;
  /// What the operator keeps for a page that is in memory.
  virtual std::size_t bytes_beside(PageId page) = 0;
};

}  // namespace weir
