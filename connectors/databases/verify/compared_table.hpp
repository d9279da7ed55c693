// The queries of a verification for one table on one server. Rows and keys are texts (database_reader.hpp) in the order of the source's
// columns.
#pragma once

#include <weir/connectors/verify_session.hpp>

namespace weir::databases {

using RowTexts = std::vector<std::optional<std::string>>;

/// The keys after `after` up to `last`. An empty one means no limit.
struct KeyRange {
  RowTexts after = {};
  RowTexts last = {};
};

struct Checksum {
  std::uint64_t rows = 0;
  std::uint64_t sum = 0;  // of the rows' hashes, modulo 2^64

  void add(const std::optional<std::string>& count, const std::optional<std::string>& hashes);
  friend bool operator==(const Checksum&, const Checksum&) = default;
};

class ComparedTable {
 public:
  /// The session and the table outlive this.
  ComparedTable(VerifySession& session, VerifySession::Side side, const TargetTable& table);

  /// Whether the server can scan the key in order, and whether all servers have the same order.
  bool has_ordered_key() const;
  bool has_portable_order() const;
  /// Empty if the server cannot store one of the values.
  std::optional<std::vector<std::string>> literals_of(const RowTexts& key) const;
  /// The key that so many rows precede in the range; empty if there is none.
  RowTexts key_at(const KeyRange& range, std::uint64_t offset);

  // Conditions.
  std::string within(const KeyRange& range) const;
  std::string has_identity(const std::vector<std::string_view>& identities) const;
  /// Narrows a search for these keys down by the index, if that is possible.
  std::string may_have_key(const std::vector<const RowTexts*>& keys) const;

  // Expressions.
  std::string bucket(std::uint64_t buckets) const;
  const std::string& row_hash() const { return row_hash_; }
  /// Lists of expressions for the texts of the identifying columns, and of all columns.
  std::string key_texts() const { return texts_of(key_); }
  std::string row_texts() const { return texts_of(columns_); }
  /// The column with this name in the source, in any case, or null.
  const TargetColumn* find(const std::string& column) const;

  TargetDatabase::Rows select(const std::string& expressions, const std::string& condition, const std::string& clauses = {});

 private:
  std::string texts_of(const std::vector<TargetColumn>& columns) const;
  std::string hash_of_row() const;

  VerifySession& session_;
  const VerifySession::Side side_;
  const TableDefinition& source_;
  const ChecksumSql& sql_;
  DatabaseReader::TableRows rows_;
  std::vector<TargetColumn> columns_;
  std::vector<TargetColumn> key_;  // the identifying columns
  std::string identity_;
  std::string row_hash_;
};

/// The alias of the table in these queries.
inline constexpr const char* kComparedAlias = "weir_compared";

/// Packs the texts of the identifying columns or of all columns. The others are absent.
std::string packed_texts(const TableDefinition& table, const std::vector<std::uint32_t>& columns, const RowTexts& texts);

}  // namespace weir::databases
