// The rows of one table on one side of a verification, in a snapshot. Rows and keys are texts (database_reader.hpp) in the order of the
// source's columns. For the verifier's thread.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <unordered_set>

#include <weir/base/result.hpp>
#include <weir/connectors/table_definition.hpp>

namespace weir::databases {

/// A table has changed as a whole while it was compared.
class TableDisturbed : public Failure {
 public:
  using Failure::Failure;
};

using RowTexts = std::vector<std::optional<std::string>>;
using RowKeys = std::map<std::string, RowTexts>;  // the identifying values, by identity (comparable_text.hpp)

/// The keys after `after` up to `last`. An empty one means no limit.
struct KeyRange {
  RowTexts after = {};
  RowTexts last = {};
};

struct Checksum {
  std::uint64_t rows = 0;
  std::uint64_t sum = 0;  // of the rows' hashes, modulo 2^64

  void add(const Checksum& other) {
    rows += other.rows;
    sum += other.sum;
  }
  friend bool operator==(const Checksum&, const Checksum&) = default;
};

struct ListedRow {
  RowTexts key;
  Checksum checksum = {};  // of all rows with that identity
};
using Listing = std::map<std::string, ListedRow>;  // by identity

/// Is told how many rows were read. It may sleep or throw.
using Pace = std::function<void(std::uint64_t rows)>;

struct RowScan {
  KeyRange range;
  const std::unordered_set<std::string>& changed;  // the identities of rows that should be left out
  std::uint64_t buckets = 1;                       // a row's bucket is the hash of its identity, modulo this
  std::uint64_t piece_rows = 0;                    // that a server should read at a time
  bool is_whole_table = false;                     // otherwise the range is one piece
  Pace pace = {};
  std::uint64_t rows = 0;  // in the range, once they are counted
};

class ComparedRows {
 public:
  virtual ~ComparedRows() = default;

  /// Whether the rows are sorted by their key as in every other server. Otherwise all ranges are unlimited.
  virtual bool has_portable_order() const = 0;
  /// Whether a range can end at this key.
  virtual bool can_store(const RowTexts& key) const = 0;
  /// By bucket.
  virtual std::map<std::uint64_t, Checksum> checksums(const RowScan& scan) = 0;
  virtual Listing list(const RowScan& scan, const std::set<std::uint64_t>& buckets) = 0;
  virtual Listing find(const RowKeys& keys, const Pace& pace) = 0;
};

}  // namespace weir::databases
