// A read-only connection to the source or the target of a mirror, and the SQL with which a verification compares the two. One thread.
//
// Both servers must derive the same bytes from equal rows, whatever their products and types. The *text* of a value is the one that
// table_definition.hpp specifies, except that bytes are lowercase hexadecimal digits. Its *comparable text* also has these rules:
//
//   Decimal and the kinds with a time   no zeros at the end of a fraction, and no point without a fraction
//   Date, Timestamp, Instant            MySQL's zero date is -infinity
//   Char                                no trailing spaces
//   Float                               0, a special value, or E:M for M * 2^(E - 53), where E = floor(log2 |x| + 0.123456) within -1021
//                                       and 1023; the offset keeps a power of two away from a point at which libraries round differently
//
//   bytes := value (0x1f value)*        value := the comparable text in UTF-8 | 0x1e for NULL
//   hash  := the first 56 bits of the SHA-256 of bytes
#pragma once

#include <memory>

#include <weir/connectors/target_database.hpp>

namespace weir::databases {

/// Makes expressions. A column's name may be qualified.
class ChecksumSql {
 public:
  virtual ~ChecksumSql() = default;

  virtual std::string text_of(const TargetColumn& column) const = 0;
  virtual std::string comparable_text_of(const TargetColumn& column) const = 0;
  virtual std::string bytes_of(const std::vector<std::string>& comparable_texts) const = 0;
  virtual std::string hash_of(const std::string& bytes) const = 0;
  virtual std::string bytes_literal(std::string_view bytes) const = 0;
  /// Compares keys so that an index is used. `comparison` is > or <=.
  virtual std::string compare(const std::vector<std::string>& columns, std::string_view comparison,
                              const std::vector<std::string>& literals) const = 0;
};

class DatabaseReader {
 public:
  struct TableRows {
    std::string from;
    std::string condition = "true";
  };

  virtual ~DatabaseReader() = default;
  virtual const TargetDialect& dialect() const = 0;
  virtual const ChecksumSql& sql() const = 0;

  /// Within a snapshot, it holds no lock after it returns, so that DDL does not wait for the snapshot's end.
  virtual TargetDatabase::Rows run(const std::string& query) = 0;
  /// Ends the previous snapshot.
  virtual void begin_snapshot() = 0;
  virtual void end_snapshot() = 0;
  virtual bool has(OptionalTable table) = 0;
  /// In a source, only the rows that are captured.
  virtual TableRows rows_of(const TargetName& table) = 0;
};

/// The signal outlives the reader. Throws Failure.
using ConnectReader = std::function<std::unique_ptr<DatabaseReader>(const StopSignal& stop)>;

}  // namespace weir::databases
