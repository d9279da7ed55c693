#include <algorithm>
#include <numeric>

#include <weir/encoding/percent.hpp>
#include <weir/lake/data_input.hpp>
#include <weir/lake/delta_replay_library.hpp>
#include <weir/parquet/parquet_reader.hpp>
#include <weir/parquet/parquet_writer.hpp>

namespace weir::lake::delta {
namespace {

constexpr std::size_t kActionsPerBatch = 1'024;

bool has_json_statistics(const TableState& table) { return table.property("delta.checkpoint.writeStatsAsJson") != "false"; }

/// A table that only disables the text would otherwise lose its statistics.
bool has_struct_statistics(const TableState& table) {
  const std::string setting = table.property("delta.checkpoint.writeStatsAsStruct");
  return setting == "true" || (setting.empty() && !has_json_statistics(table));
}

ParquetReader open_part(TableFolder& folder, const std::string& name, const ParquetField& columns) {
  constexpr std::int64_t kWholeFileBytes = 4 << 20;  // up to this size, one request is faster than reading only some columns
  const auto bytes = static_cast<std::int64_t>(folder.size(name).value_or(0));
  auto input = bytes > kWholeFileBytes ? open_data_input(folder, name, bytes) : parquet_in_memory(required_file(folder, name));
  return ParquetReader({name, std::move(input), columns});
}

/// Visits the kinds of action that `columns` has.
void read_part(TableFolder& folder, const std::string& name, const ParquetField& columns, const ActionVisitor& visit) {
  if (name.ends_with(".json")) {
    return visit_actions(name, required_file(folder, name), [&](const std::string& kind, Json& body) {
      if (std::ranges::count(columns.children, kind, &ParquetField::name) > 0) visit(kind, body);
    });
  }
  ParquetReader reader = open_part(folder, name, columns);
  while (const auto rows = reader.read(kActionsPerBatch)) {
    for (std::size_t kind = 0; kind < columns.children.size(); ++kind) {
      for (std::size_t row = 0; row < rows->size(); ++row) {
        if (rows->children[kind].nulls[row] != 0) continue;
        Json body = json_at(rows->children[kind], columns.children[kind], row);
        visit(columns.children[kind].name, body);
      }
    }
  }
}

/// The file actions of a checkpoint.
struct CheckpointFiles {
  CheckpointFiles(TableFolder& table_folder, const LogCheckpoint& checkpoint) : folder(table_folder) {
    const CheckpointHead head = read_checkpoint_head(folder, checkpoint);
    parts = head.sidecars.empty() ? checkpoint.parts : head.sidecars;
    if (!has_json_statistics(head.table)) parsed_statistics = statistics_type(head.table);
  }

  /// The first of the columns is `add`.
  void read(const std::string& part, ParquetField columns, const ActionVisitor& visit) const {
    if (parsed_statistics) columns.children[0].children.push_back(*parsed_statistics);
    read_part(folder, part, columns, [&](const std::string& kind, Json& body) {
      if (parsed_statistics && body.contains("stats_parsed"))
        body.emplace("stats", statistics_text(body["stats_parsed"], *parsed_statistics));
      visit(kind, body);
    });
  }

  TableFolder& folder;
  std::vector<std::string> parts;
  std::optional<ParquetField> parsed_statistics;  // the type of `stats_parsed`, if there is no `stats`
};

ParquetField checkpoint_columns(const TableState& table) {
  ParquetField columns = action_columns({"add", "remove", "protocol", "metaData", "txn", "domainMetadata"});
  std::vector<ParquetField>& add = columns.children[0].children;
  if (!has_json_statistics(table)) add.erase(std::ranges::find(add, "stats", &ParquetField::name));
  if (!has_struct_statistics(table)) return columns;
  add.push_back(statistics_type(table));
  TableField partition{.name = "partitionValues_parsed", .nullable = true, .children = partition_columns(table, table_schema(table))};
  for (TableField& column : partition.children) {
    column.nullable = true;
    column.id = -1;
  }
  if (!partition.children.empty()) add.push_back(stored_field(partition));
  return columns;
}

class CheckpointWriter {
 public:
  explicit CheckpointWriter(const TableState& table)
      : columns_(checkpoint_columns(table)),
        has_structs_(has_struct_statistics(table)),
        expiry_ms_(now_ms() - table.interval_ms("delta.deletedFileRetentionDuration", "1 week")) {}

  void add(const std::string& kind, Json body) {
    if (kind == "remove" && member(body, "deletionTimestamp") <= expiry_ms_) return;  // null is less than any number
    if (kind == "add" || kind == "remove") body["dataChange"] = false;
    if (kind == "add" && has_structs_) {
      body["stats_parsed"] = parse_statistics(body);
      for (Json& value : body["partitionValues_parsed"] = member(body, "partitionValues")) {
        if (value.is_string() && value.get_ref<const std::string&>().empty()) value = nullptr;
      }
    }
    Json action;
    action[kind] = std::move(body);
    append_json(pending_, columns_, action);
    if (pending_.size() == kActionsPerBatch) flush();
  }

  /// Adds the file actions of an earlier checkpoint that still hold.
  void carry_over(const CheckpointFiles& files, const FileChanges& changes) {
    for (const std::string& part : files.parts) {
      if (has_structs_ || files.parsed_statistics || part.ends_with(".json")) {
        files.read(part, action_columns({"add", "remove"}), [&](const std::string& kind, Json& body) {
          if (!changes.supersedes(kind, body)) add(kind, std::move(body));
        });
      } else {
        ParquetReader reader = open_part(files.folder, part, columns_);
        while (const auto rows = reader.read(kActionsPerBatch)) copy(*rows, changes);
      }
    }
  }

  EncodedParquet finish() {
    flush();
    return writer_.finish();
  }

 private:
  /// The fast path, which converts only the actions of changed files to JSON.
  void copy(const ParquetColumn& rows, const FileChanges& changes) {
    constexpr std::size_t kAdd = 0, kRemove = 1;         // among the columns
    constexpr std::size_t kPath = 0, kDeletionTime = 1;  // among their fields
    std::vector<std::uint32_t> kept;
    for (std::uint32_t row = 0; row < rows.size(); ++row) {
      const std::size_t kind = rows.children[kAdd].nulls[row] == 0 ? kAdd : kRemove;
      const ParquetColumn& action = rows.children[kind];
      const ParquetField& field = columns_.children[kind];
      if (action.nulls[row] != 0 || (kind == kRemove && scalar_at(action.children[kDeletionTime], row) <= Scalar(Int128{expiry_ms_})))
        continue;
      if (!changes.touches(percent_decoded(action.children[kPath].text(row))) ||
          !changes.supersedes(field.name, json_at(action, field, row)))
        kept.push_back(row);
    }
    writer_.write(rows, kept);
  }

  void flush() {
    std::vector<std::uint32_t> all(pending_.size());
    std::iota(all.begin(), all.end(), 0);
    writer_.write(std::exchange(pending_, ParquetColumn(columns_)), all);
  }

  const ParquetField columns_;
  const bool has_structs_;
  const std::int64_t expiry_ms_;  // of tombstones
  ParquetColumn pending_{columns_};
  ParquetWriter writer_{columns_, {.dictionaries = false}};
};

}  // namespace

CheckpointHead read_checkpoint_head(TableFolder& folder, const LogCheckpoint& checkpoint) {
  CheckpointHead head{{.version = checkpoint.version}};
  const auto keep = [&](const std::string& kind, const Json& body) {
    if (kind != "sidecar") return head.table.apply(kind, body);
    const std::string path = file_path(body);
    head.sidecars.push_back("_delta_log/_sidecars/" + path.substr(path.rfind('/') + 1));
  };
  for (const std::string& part : checkpoint.parts)
    read_part(folder, part, action_columns({"protocol", "metaData", "txn", "domainMetadata", "sidecar"}), keep);
  if (!checkpoint.parts.empty() && (head.table.protocol.empty() || head.table.metadata.empty())) refuse_corrupt(checkpoint.parts[0]);
  return head;
}

void read_checkpoint_adds(TableFolder& folder, const LogCheckpoint& checkpoint, const ActionVisitor& visit) {
  const CheckpointFiles files(folder, checkpoint);
  for (const std::string& part : files.parts) files.read(part, action_columns({"add"}), visit);
}

void write_checkpoint(TableFolder& folder, const TableState& table) {
  const LogCheckpoint previous = find_checkpoint(folder, table.version);
  if (previous.version == table.version) return;
  CheckpointWriter writer(table);
  writer.add("protocol", table.protocol);
  writer.add("metaData", table.metadata);
  for (const auto& [id, transaction] : table.transactions) writer.add("txn", transaction);
  for (const auto& [name, domain] : table.domains) writer.add("domainMetadata", domain);
  FileChanges changes(folder, previous.version, table.version);
  writer.carry_over({folder, previous}, changes);
  std::move(changes).visit([&](const std::string& kind, Json& body) { writer.add(kind, std::move(body)); });
  const EncodedParquet file = writer.finish();
  if (folder.create(log_name(table.version, kClassicCheckpoint), file.bytes)) write_hint(folder, {table.version, file.rows});
}

}  // namespace weir::lake::delta
