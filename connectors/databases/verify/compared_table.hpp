// The queries of a verification for one table on one database server.
#pragma once

#include <weir/connectors/compared_rows.hpp>
#include <weir/connectors/database_reader.hpp>

namespace weir::databases {

/// Counts the bytes of statements and results.
struct MeteredReader {
  std::unique_ptr<DatabaseReader> reader;
  std::uint64_t bytes = 0;

  TargetDatabase::Rows run(const std::string& query);
};

class ComparedTable final : public ComparedRows {
 public:
  /// The server outlives this. It stores the table under `name`, with the columns of `stored`. Throws TableDisturbed.
  ComparedTable(MeteredReader& server, TableDefinition source, const TargetName& name, const TableDefinition& stored);

  bool has_portable_order() const override;
  bool can_store(const RowTexts& key) const override { return literals_of(key).has_value(); }
  std::map<std::uint64_t, Checksum> checksums(const RowScan& scan) override;
  Listing list(const RowScan& scan, const std::set<std::uint64_t>& buckets) override;
  Listing find(const RowKeys& keys, const Pace& pace) override;

  /// The key that so many rows precede in the range; empty if there is none.
  RowTexts key_at(const KeyRange& range, std::uint64_t offset);
  /// With all their columns, packed.
  std::vector<std::string> whole_rows(const RowKeys& keys, const Pace& pace);
  /// The keys of its rows that the collation considers equal to one of these, as 'e' may be to 'É'.
  RowKeys equivalent_keys(const RowKeys& keys, const Pace& pace);
  RowKeys keys_where(const std::string& condition, std::uint64_t limit);
  /// The column with this name in the source, in any case, or null.
  const TargetColumn* column(const std::string& name) const;

 private:
  bool has_ordered_key() const;
  std::optional<std::vector<std::string>> literals_of(const RowTexts& key) const;

  // Conditions.
  std::string within(const KeyRange& range) const;
  std::string has_identity(const std::vector<std::string_view>& identities) const;
  std::string may_have_key(const std::vector<const RowTexts*>& keys) const;
  std::string is_unchanged(const RowScan& scan) const;

  // Expressions.
  std::string bucket(std::uint64_t buckets) const;
  std::string texts_of(const std::vector<TargetColumn>& columns) const;
  std::string hash_of_row() const;

  void for_pieces(const RowScan& scan, const std::function<std::uint64_t(const std::string& condition)>& query);
  void for_batches(const RowKeys& keys, const Pace& pace, const std::function<void(const std::string& condition)>& query) const;
  void add_rows(const std::string& condition, Listing& listing);
  TargetDatabase::Rows select(const std::string& expressions, const std::string& condition, const std::string& clauses = {});

  MeteredReader& server_;
  const TableDefinition source_;
  const ChecksumSql& sql_;
  const DatabaseReader::TableRows rows_;
  std::vector<TargetColumn> columns_;
  std::vector<TargetColumn> key_;  // the identifying columns
  std::string identity_;
  std::string row_hash_;
};

/// The alias of the table in these queries.
inline constexpr const char* kComparedAlias = "weir_compared";

}  // namespace weir::databases
