// Compares one table of a mirror with its source, and repairs it. For the verifier's thread.
//
// The servers compute a checksum of each range of keys. Where those differ, they compute one for each bucket of a hash of the key, and list
// the rows of the buckets that differ. The rows that are found are only suspects, until a later epoch (verify_session.hpp) confirms them. A
// table whose key the servers sort differently, such as a string, is one range, which each server scans in its own order. So is
// every table of a target that is not a database.
#pragma once

#include <weir/connectors/verify_session.hpp>
#include <weir/dataflow/mirror_records.hpp>

namespace weir::databases {

class TableComparison {
 public:
  struct Options {
    bool repairs = false;
    std::uint64_t range_rows = 0;
    /// Is told how many rows a query has scanned, and how many of them count as compared. It may sleep or throw.
    std::function<void(std::uint64_t scanned, std::uint64_t compared)> pace = {};
  };

  /// The session has begun an epoch. All functions throw TableDisturbed.
  TableComparison(VerifySession& session, SourceTable table, Options options);

  api::VerifiedTableInfo compare_all_rows();
  /// Compares only the rows of the target that refer to no row of a parent table by a cascading foreign key, if it can find them.
  api::VerifiedTableInfo compare_orphans();

 private:
  struct Difference {
    ListedRow source = {};
    ListedRow target = {};

    const RowTexts& key() const { return source.checksum.rows > 0 ? source.key : target.key; }
  };
  using Differences = std::map<std::string, Difference>;
  using Buckets = std::map<std::uint64_t, std::uint64_t>;  // with the number of rows on the larger side

  RowTexts end_of_range(const RowTexts& after);
  void compare_range(const KeyRange& range);
  Buckets differing_buckets(const RowScan& of_source, const RowScan& of_target);
  void list_differences(const RowScan& of_source, const RowScan& of_target, const Buckets& buckets);
  Differences differences(const Listing& source, const Listing& target);

  void settle_suspects();
  Differences confirm(const RowKeys& suspects);
  void repair(const Differences& differences);
  bool is_hopeless() const;

  VerifySession& session_;
  const SourceTable table_;
  const TableDefinition& definition_ = table_.definition;
  const std::string id_ = definition_.id();
  const Options options_;
  const Pace pace_ = [this](std::uint64_t rows) { options_.pace(rows, 0); };
  ComparedTable source_;
  const std::unique_ptr<ComparedRows> target_;
  const bool has_ranges_;
  const bool keeps_surplus_rows_;  // a repair cannot tell them from the truncated rows that the policy keeps
  RowKeys suspects_;
  api::VerifiedTableInfo result_;
};

}  // namespace weir::databases
