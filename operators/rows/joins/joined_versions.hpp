// A deduplication retracts rows whose time is long past, and for which a temporal join has since replaced the version. So that the join
// retracts exactly what it emitted, this class remembers the version that each left row matched, until the row is retracted.
//
//   key   := the join's key, time: int64, the left row
//   value := the number of such rows: int64; 0, or 1 and the version
//
// Not thread-safe.
#pragma once

#include <optional>
#include <string>

#include <weir/dataflow/operator.hpp>
#include <weir/rows/expiring_table.hpp>
#include <weir/rows/row_batch.hpp>

namespace weir::rows {

class JoinedVersions {
 public:
  using Version = std::optional<std::string_view>;
  struct LeftRow {
    RowKey key;
    std::int64_t time = 0;
    Sign sign = 1;
    std::string_view row;
  };

  /// Declares its table, and borrows the context. With a TTL, a row is dropped that long after it arrived or was restored.
  JoinedVersions(OperatorContext& context, const std::string& name, std::optional<Duration> time_to_live);
  JoinedVersions(const JoinedVersions&) = delete;
  JoinedVersions& operator=(const JoinedVersions&) = delete;

  /// Returns the version that an equal row matched before, or else `found`. Valid until the next call.
  Version settle(const LeftRow& left, Version found);
  void expire(ProcessingTime now) { table_.expire(now); }

 private:
  ExpiringTable table_;
  std::string key_;
  std::string value_;
};

}  // namespace weir::rows
