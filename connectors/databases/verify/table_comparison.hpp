// Compares one table of a mirror with its source, and repairs it. For the verifier's thread.
//
// The servers compute a checksum of each range of keys. Where those differ, they compute one for each bucket of a hash of the key, and list
// the rows of the buckets that differ. The rows that are found are only suspects, until a later epoch (verify_session.hpp) confirms them. A
// table whose key the servers sort differently, such as a string, is one range, which each server scans in its own order.
#pragma once

#include <weir/connectors/compared_table.hpp>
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
  TableComparison(VerifySession& session, TargetTable table, Options options);

  api::VerifiedTableInfo compare_all_rows();
  /// Compares only the rows of the target that refer to no row of a parent table by a cascading foreign key.
  api::VerifiedTableInfo compare_orphans();

 private:
  using Suspects = std::map<std::string, RowTexts>;  // the identifying values, by identity
  struct ListedRow {
    RowTexts key;
    Checksum checksum = {};
  };
  using Listing = std::map<std::string, ListedRow>;  // by identity
  struct Difference {
    ListedRow source = {};
    ListedRow target = {};
  };
  using Differences = std::map<std::string, Difference>;

  RowTexts end_of_range(const RowTexts& after);
  void compare_range(const KeyRange& range);
  std::string unchanged_rows(const ComparedTable& side, const KeyRange& range);
  void scan(ComparedTable& side, const KeyRange& range, const std::function<std::uint64_t(const std::string& condition)>& query);
  std::vector<std::pair<std::string, std::uint64_t>> differing_buckets(const KeyRange& range, std::uint64_t buckets);
  void list(ComparedTable& side, const std::string& condition, Listing& listing);
  Differences differences(const Listing& source, const Listing& target);

  void settle_suspects();
  Differences confirm(const Suspects& suspects);
  void repair(const Differences& differences);
  void for_batches(const Suspects& suspects, ComparedTable& side, const std::function<void(const std::string& condition)>& query) const;
  bool is_hopeless() const;
  std::string identity_of(const RowTexts& key) const;

  VerifySession& session_;
  const TargetTable table_;
  const TableDefinition& definition_ = table_.source.definition;
  const std::string id_ = definition_.id();
  const std::vector<std::uint32_t> key_;
  const Options options_;
  ComparedTable source_;
  ComparedTable target_;
  const bool has_ranges_;
  Suspects suspects_;
  api::VerifiedTableInfo result_;
};

}  // namespace weir::databases
