// What the source of a whole database does when it feeds a mirror. The defaults suit any other reader of the stream: it gets every table,
// and every checkpoint has either no table or all of them in a state that the database had.
#pragma once

#include <weir/connectors/mirror_policy.hpp>
#include <weir/connectors/verified_target.hpp>

namespace weir {

inline constexpr Duration kMirrorCopyWait{15'000};  // in which a server copies a table with a few million rows
inline constexpr double kVerifiedRowsPerSecond = 100'000;

struct MirrorSourceOptions {
  TableErrors table_errors = TableErrors::Fail;
  /// After the first copy: how long the other tables wait for a table that must be copied, before that copy continues in the background.
  /// Without it they wait until the copy is complete.
  std::optional<Duration> copy_wait = {};
  /// The target takes a Truncate with PartitionRows, which saves the copy after a partition of PostgreSQL is dropped.
  bool deletes_partitions = false;

  /// Without it, tables cannot be verified.
  databases::ConnectVerifiedTarget target = {};
  std::optional<Duration> verify_every = {};
  bool verify_repairs = false;  // in those scheduled runs
  double verified_rows_per_s = kVerifiedRowsPerSecond;

  /// The defaults for a target that is a database.
  static MirrorSourceOptions for_database(const MirrorPolicy& policy, databases::ConnectReader target) {
    return {.table_errors = policy.table_errors,
            .copy_wait = kMirrorCopyWait,
            .deletes_partitions = true,
            .target = databases::verified_database(std::move(target))};
  }
};

}  // namespace weir
