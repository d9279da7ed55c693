// A deduplication takes back rows whose time is long past, and whose version a temporal join has replaced since. So that the result is
// taken back as it was sent, this remembers the version that each left row got, until the row is taken back.
//
//   key   := the join's key, time: int64, the left row
//   value := how many such rows there are: int64; 0, or 1 and the version
//
// One thread.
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

  /// Declares its table, and borrows the context. With a time to live, a row is forgotten that long after it came or was restored.
  JoinedVersions(OperatorContext& context, const std::string& name, std::optional<Duration> time_to_live);
  JoinedVersions(const JoinedVersions&) = delete;
  JoinedVersions& operator=(const JoinedVersions&) = delete;

  /// The version that an equal row got, or else `found`. Valid until the next call.
  Version settle(const LeftRow& left, Version found);
  void expire(ProcessingTime now) { table_.expire(now); }

 private:
  ExpiringTable table_;
  std::string key_;
  std::string value_;
};

}  // namespace weir::rows
