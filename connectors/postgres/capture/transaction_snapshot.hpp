// Which transactions a query sees, as txid_current_snapshot() reports it. A value.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

namespace weir::postgres {

class TransactionSnapshot {
 public:
  /// Sees no transaction.
  TransactionSnapshot() = default;
  /// "xmin:xmax:xip,xip"
  explicit TransactionSnapshot(std::string_view text);

  /// For a committed transaction. The log has only the lower half of its ID, which wraps around.
  bool sees(std::uint32_t xid) const;

 private:
  std::uint64_t end_ = 0;               // the first ID that had not ended
  std::vector<std::uint32_t> running_;  // before that
};

}  // namespace weir::postgres
