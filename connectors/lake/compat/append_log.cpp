#include <weir/lake/append_log.hpp>

#include <weir/base/mapped.hpp>
#include <weir/lake/append_library.hpp>
#include <weir/lake/delta_log.hpp>
#include <weir/lake/hadoop_catalog.hpp>
#include <weir/lake/iceberg_catalog.hpp>
#include <weir/lake/iceberg_log.hpp>
#include <weir/lake/legacy_commits.hpp>
#include <weir/lake/partitioning.hpp>
#include <weir/lake/schema_matching.hpp>

namespace weir::lake {
namespace {

/// Forwards to a program's folder, which may understand only relative names.
class BorrowedFolder final : public TableFolder {
 public:
  explicit BorrowedFolder(TableFolder& folder) : folder_(folder) {}

  std::string location() const override { return normalized_location(folder_.location()); }
  std::vector<ListedFile> list_files(const std::string& folder, const std::string& prefix) override {
    return folder_.list_files(relative(folder), prefix);
  }
  std::vector<std::string> list(const std::string& folder, const std::string& prefix) override {
    return folder_.list(relative(folder), prefix);
  }
  std::optional<std::uint64_t> size(const std::string& name) override { return folder_.size(relative(name)); }
  std::optional<std::string> read_range(const std::string& name, std::uint64_t offset, std::uint64_t bytes) override {
    return folder_.read_range(relative(name), offset, bytes);
  }
  std::optional<std::string> read(const std::string& name) override { return folder_.read(relative(name)); }
  bool has(const std::string& name) override { return folder_.has(relative(name)); }
  std::optional<std::string> local_path(const std::string& name) const override { return folder_.local_path(relative(name)); }
  bool create(const std::string& name, std::string_view bytes) override { return folder_.create(relative(name), bytes); }
  void replace(const std::string& name, std::string_view bytes) override { folder_.replace(relative(name), bytes); }
  void remove(const std::string& name) override { folder_.remove(relative(name)); }

 private:
  std::string relative(const std::string& name) const {
    const std::string root = location() + "/";
    const std::string url = normalized_location(name);
    return url.starts_with(root) ? url.substr(root.size()) : name;
  }

  TableFolder& folder_;
};

class AppendLog final : public weir::TableLog {
 public:
  AppendLog(LakeFormat format, TableFolder& folder, TableShape shape)
      : options_(append_options(format, {folder.location()}, std::move(shape))) {
    auto borrowed = std::make_unique<BorrowedFolder>(folder);
    if (format == LakeFormat::Delta) log_ = delta_log(std::move(borrowed));
    else log_ = iceberg_log(folder.location(), hadoop_table(std::move(borrowed)));
  }

  ParquetField refresh() override {
    table_ = prepare_table(*log_, options_);
    return append_schema(options_, table_);
  }

  std::int64_t marker(const std::string& lane) const override { return table_.markers.contains(lane) ? table_.markers.at(lane) : 0; }

  void append(const std::string& lane, std::span<const DataFile> files) override {
    if (files.empty()) return;
    TableCommit commit;
    commit.groups.push_back(mapped(files, [&](const DataFile& file) { return to_table_file(file, table_.spec.id); }));
    commit.set_markers[lane] = files.back().number;
    log_->commit(commit);
  }

 private:
  const SinkOptions options_;
  std::unique_ptr<lake::TableLog> log_;
  TableDescription table_;
};

/// Callers convert their records by the file's schema, so a float cannot become a double, nor a string a UUID.
void require_same_types(const ParquetField& job, const ParquetField& file) {
  if (file.is_uuid || (job.type == ParquetType::Float && file.type == ParquetType::Double))
    throw PermanentFailure("its column '" + job.name + "' has the type " + type_name(file) + ", but the job writes " + type_name(job));
  for (std::size_t i = 0; i < job.children.size(); ++i) require_same_types(job.children[i], file.children[i]);
}

}  // namespace

SinkOptions append_options(LakeFormat format, LakeAddress address, TableShape shape) {
  SinkOptions options{.format = format, .address = std::move(address), .schema = std::move(shape.schema)};
  options.overrides["write.upsert.enabled"] = "false";
  for (const ParquetField& field : options.schema.children) {
    using enum ParquetType;
    const bool has_json_form = field.type == Text || field.type == Integer || field.type == Date || field.type == Boolean;
    if (!has_json_form && std::ranges::count(shape.partitioned_by, field.name) > 0)
      throw PermanentFailure("a table is partitioned by strings, integers, dates or booleans, but '" + field.name + "' is a " +
                             type_name(field));
  }
  options.partitioning = mapped(shape.partitioned_by, [](const std::string& name) { return PartitionField{{name}}; });
  return options;
}

ParquetField append_schema(const SinkOptions& options, const TableDescription& table) {
  if (table.spec.fields != options.partitioning)
    throw PermanentFailure("it is partitioned by (" + to_text(table.spec.fields) + "), but the job by (" + to_text(options.partitioning) +
                           ")");
  ParquetField schema = file_schema(options.schema, matched_fields(options.format, options.schema, table.schema));
  require_same_types(options.schema, schema);
  return schema;
}

}  // namespace weir::lake

namespace weir {

std::unique_ptr<TableLog> delta_log(TableFolder& folder, TableShape shape) {
  return std::make_unique<lake::AppendLog>(LakeFormat::Delta, folder, std::move(shape));
}

std::unique_ptr<TableLog> iceberg_log(TableFolder& folder, TableShape shape) {
  return std::make_unique<lake::AppendLog>(LakeFormat::Iceberg, folder, std::move(shape));
}

void require_writable(LakeFormat format, const TableShape& shape) { lake::table_definition(lake::append_options(format, {}, shape)); }

}  // namespace weir
