// DDL in a catalog of another system. A script is planned many times, so planning only predicts the result of a change. Whoever runs the
// script applies it.
#pragma once

#include <weir/rows/data_type.hpp>
#include <weir/tables/table_catalog.hpp>

namespace weir::rows {

/// A table as statements define it.
struct TableDraft {
  Fields columns = {};
  std::map<std::string, std::string> comments = {};  // by column
  std::vector<std::string> primary_key = {};
  std::vector<std::string> partition_keys = {};
  TableOptions::Values properties = {};
};

struct CatalogChange {
  /// State directories hold the numbers.
  enum class Kind : std::uint8_t { CreateDatabase, AlterDatabase, DropDatabase, CreateTable, AlterTable, RenameTable, DropTable };

  Kind kind = Kind::CreateTable;
  std::string database = {};
  std::string table = {};
  /// An AlterTable applies only the difference, and so keeps what others have changed since it was planned.
  TableDraft before = {};
  TableDraft after = {};                              // of a database, only the properties
  std::map<std::string, std::string> old_names = {};  // of renamed columns, by their new names
  std::string new_database = {};                      // of a RenameTable
  std::string new_table = {};
  bool cascades = false;  // a DropDatabase also drops the tables
};

/// One thread.
class CatalogWriter : public CatalogReader {
 public:
  /// Contacts no server. Returns a created or altered table as table() will. Throws Failure for a change that the catalog cannot make.
  virtual CatalogTable predict(const CatalogChange& change) const = 0;
  /// Repeating the last change has no effect. Throws Failure.
  virtual void apply(const CatalogChange& change) = 0;
};

}  // namespace weir::rows
