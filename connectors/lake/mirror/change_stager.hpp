// Encodes the changes of a mirror into Iceberg, on the task's thread. Checkpoints hold them in this form; see staged_fields.hpp:
//
//   change := writer:number number action:number (row | event:field | mark)
//   row    := skips_cascades:number version:number table:field before:field after:field
//   mark   := name:field before:field after:field
#pragma once

#include <weir/connectors/table_keeper.hpp>
#include <weir/lake/mirror_columns.hpp>

namespace weir::lake {

class ChangeStager {
 public:
  explicit ChangeStager(InvalidValues invalid_values) : invalid_values_(invalid_values) {}

  /// Takes a MirroredChange. Throws PermanentFailure for a row with a value that its table cannot store.
  void operator()(std::string& rows, const void* record);

 private:
  struct StagedTable {
    databases::SchemaVersion version = 0;
    std::string name;
    std::vector<std::pair<std::uint32_t, TableField>> checked;  // the columns that can have such a value, in their order
  };

  const StagedTable& staged_table(const databases::SourceTable& table);
  static void check_row(const databases::TableDefinition& source, const StagedTable& table, std::string_view row);

  InvalidValues invalid_values_;
  std::int64_t writer_ = static_cast<std::int64_t>(databases::schema_version_now());
  std::int64_t number_ = 0;
  std::map<databases::SchemaVersion, StagedTable> tables_;  // by ID
};

}  // namespace weir::lake
