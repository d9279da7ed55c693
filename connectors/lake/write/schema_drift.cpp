#include <weir/lake/schema_drift.hpp>

#include <algorithm>

#include <weir/base/text.hpp>

namespace weir::lake {
namespace {

/// Visits the fields below `outer`, and descends into those for which `visit` returns true.
void visit_columns(LakeFormat format, const TableField& outer, const WrittenColumn& parent,
                   const std::function<bool(const WrittenColumn&)>& visit) {
  for (const TableField& field : outer.type == ParquetType::Map ? outer.children[0].children : outer.children) {
    const WrittenColumn column{format == LakeFormat::Iceberg ? std::to_string(field.id) : parent.identity + '\0' + field.stored_name(),
                               parent.name + (parent.name.empty() ? "" : ".") + field.name, table_type(format, field), field.nullable};
    if (visit(column)) visit_columns(format, field, column, visit);
  }
}

std::vector<std::string> stored_partition_columns(LakeFormat format, const TableDescription& table) {
  std::vector<std::string> names;
  for (const PartitionField& partition : table.spec.fields) {
    if (format == LakeFormat::Delta) names.push_back(find_field(table.schema, partition.source)->stored_name());
  }
  return names;
}

[[noreturn]] void refuse_drift(const std::string& change) {
  throw PermanentFailure(change +
                         ", but the job has uncommitted files from before; undo the change until the job has resumed, or start over");
}

}  // namespace

FileSet empty_file_set(const SinkOptions& options, const TableDescription& table, const TableField& matched) {
  FileSet files{options.address.text(), table.uuid, {}, stored_partition_columns(options.format, table)};
  files.owns_keys = !options.primary_key.empty();
  visit_columns(options.format, matched, {}, [&](const WrittenColumn& column) {
    files.columns.push_back(column);
    return true;
  });
  return files;
}

std::vector<std::string> check_file_set(LakeFormat format, const FileSet& files, const TableDescription& table) {
  if (files.table_uuid != table.uuid)
    throw PermanentFailure("the job has files for another table, which was at " + files.table +
                           "; continue with that table, or start over");
  if (files.partition_columns != stored_partition_columns(format, table)) refuse_drift("its partition columns were changed");
  // These tables allow only changes of type after which old files remain readable.
  const bool only_widens = format == LakeFormat::Iceberg || keyword_property(table.properties, "delta.enableTypeWidening") == "true";
  std::map<std::string, const WrittenColumn*> unseen;
  for (const WrittenColumn& column : files.columns) unseen[column.identity] = &column;
  visit_columns(format, table.schema, {}, [&](const WrittenColumn& now) {
    const auto written = unseen.extract(now.identity);
    if (!now.nullable && (!written || written.mapped()->nullable)) refuse_drift("its column '" + now.name + "' was made NOT NULL");
    if (written && !only_widens && written.mapped()->type != now.type)
      refuse_drift("its column '" + now.name + "' was changed from " + written.mapped()->type + " to " + now.type);
    return !written.empty();
  });
  for (const PackedFile& file : files.files) {
    for (const int id : file.equality_ids) {
      if (const auto key = unseen.find(std::to_string(id)); key != unseen.end())
        refuse_drift("its key column '" + key->second->name + "' was dropped");
    }
  }
  std::vector<std::string> dropped(unseen.size());
  std::ranges::transform(unseen, dropped.begin(), [](const auto& entry) { return entry.second->name; });
  return dropped;
}

}  // namespace weir::lake
