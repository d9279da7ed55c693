#include <weir/mysql_tables/cdc_scan.hpp>

#include <algorithm>

#include <weir/connectors/format.hpp>
#include <weir/connectors/scan_fault.hpp>
#include <weir/mysql/captured_batch.hpp>
#include <weir/mysql/scan_policy.hpp>
#include <weir/mysql_tables/cdc_options.hpp>
#include <weir/mysql_tables/cdc_value_reader.hpp>
#include <weir/tables/kept_rows.hpp>
#include <weir/tables/table_nodes.hpp>

namespace weir::rows {
namespace {

namespace cdc = mysql::cdc;

/// The physical columns that the plan reads, and for upserts the key.
ColumnList captured_columns(const TableRead& read) {
  ColumnList columns = physical_columns(read.table);
  std::erase_if(columns, [&](std::uint32_t column) {
    return !(read.plan.as_upserts && index_among(read.table.primary_key, column)) &&
           std::ranges::none_of(read.plan.columns, [&](const FieldPath& path) { return path.front() == column; });
  });
  return columns;
}

/// All columns of the table. Metadata has the type in which it is read.
Fields captured_fields(const TableRead& read) {
  Fields fields = mapped(read.table.columns, [](const TableColumn& column) { return Field{column.name, column.type}; });
  for (std::size_t index = 0; index < read.plan.columns.size(); ++index) {
    const std::uint32_t column = read.plan.columns[index].front();
    if (read.table.columns[column].metadata) fields[column].type = read.plan.type->fields()[index].type;
  }
  return fields;
}

class ColumnOutput final : public cdc::ScanOutput {
 public:
  explicit ColumnOutput(const TableRead& read)
      : has_signs_(read.plan.type->has_signs()), columns_(captured_fields(read), read.plan.columns) {
    const TimeZone zone = cdc_zone(read.table);
    for (std::size_t index = 0; const std::uint32_t column : captured_columns(read)) {
      if (ReadColumn* values = columns_.root().part(column)) readers_.push_back({index, values, {*values, zone}});
      if (read.plan.as_upserts && index_among(read.table.primary_key, column)) upsert_key_.push_back(index);
      ++index;
    }
    for (std::size_t column = 0; column < read.table.columns.size(); ++column) {
      const auto& key = read.table.columns[column].metadata;
      if (ReadColumn* values = columns_.root().part(column); key && values != nullptr) metadata_.emplace_back(*key, values);
    }
  }

  void add(const cdc::CapturedChange& change, AnyBatch& /*batch*/) override {
    if (change.group.shape != shape_) {
      shape_ = change.group.shape;
      types_ = mapped(shape_->columns, &cdc::Column::traits);
    }
    cdc::unpack_into(before_, change.before);
    cdc::unpack_into(after_, change.after);
    const bool has_both = change.action == DatabaseAction::Update;
    const auto is_unchanged = [&](std::uint32_t position) { return before_[position] == after_[position]; };
    const auto is_same_key = [&](std::size_t index) { return !shape_->targets[index] || is_unchanged(*shape_->targets[index]); };
    const bool is_update = has_both && std::ranges::all_of(shape_->key, is_unchanged);
    const bool is_upsert = has_both && has_signs_ && !upsert_key_.empty() && std::ranges::all_of(upsert_key_, is_same_key);
    if (!before_.empty() && !is_upsert) add_row(before_, is_update ? "-U" : "-D", change.group.time);
    if (!after_.empty()) add_row(after_, is_update ? "+U" : "+I", change.group.time);
    const bool is_new_key = change.action == DatabaseAction::Insert || (has_both && !is_upsert);
    if (has_signs_ && !upsert_key_.empty() && is_new_key) signs_.back() = kInsertion;
  }

  void finish(AnyBatch* batch) override {
    const std::size_t size = columns_.size();
    if (size == 0) return;
    fill_batch(*batch, columns_.take(), size);
    rows_of(*batch).signs = std::exchange(signs_, {});
  }

 private:
  struct Reader {
    std::size_t index;  // among the columns of the scan
    ReadColumn* column;
    CdcValueReader values;
  };

  void add_row(const std::vector<databases::PackedValue>& values, std::string_view kind, EventTime time) {
    const std::size_t row = columns_.begin_row();
    for (Reader& reader : readers_) {
      const std::optional<std::uint32_t> at = shape_->targets[reader.index];
      const databases::PackedValue value = at ? values[*at] : databases::PackedValue();
      if (value.is_present() && !reader.values.read(value.text, types_[*at], row)) fail(reader, value);
      if (!reader.column->type().nullable && !reader.column->has(row)) fail(reader, value);
    }
    for (const auto& [key, column] : metadata_) {
      if (key == "op_ts") column->put(row, time.ms);
      else if (key == "row_kind") column->put(row, Text(kind));
      else column->put(row, Text(key == "table_name" ? shape_->name.table : shape_->name.database));
    }
    columns_.keep_row();
    if (has_signs_) signs_.push_back(kind.front() == '+' ? Sign{1} : Sign{-1});
  }

  [[noreturn]] void fail(const Reader& reader, const databases::PackedValue& value) const {
    const std::string& column = shape_->scan->columns[reader.index];
    throw PermanentFailure("column '" + column + "' of table '" + shape_->name.text() + "' has the value " +
                               (value.is_present() ? quoted_excerpt(value.text) : "NULL") + ", which does not fit " +
                               to_text(reader.column->type()) + "; declare the column with another type",
                           databases::of_table(shape_->scan->name, column));
  }

  const bool has_signs_;
  ReadColumns columns_;
  std::vector<Sign> signs_;
  std::vector<Reader> readers_;
  std::vector<std::size_t> upsert_key_;
  std::vector<std::pair<std::string, ReadColumn*>> metadata_;
  cdc::RowShapePtr shape_;
  std::vector<cdc::TypeTraits> types_;  // of the columns of the shape
  std::vector<databases::PackedValue> before_;
  std::vector<databases::PackedValue> after_;
};

}  // namespace

cdc::Scan cdc_scan_of(const TableRead& read) {
  const TableOptions& options = read.table.options;
  const Fields fields = fields_of(read.table, captured_columns(read));
  for (const auto& [name, type] : fields) {
    if (type.is_nested() && !(type.id == TypeId::Array && (type.element().is_text() || type.element().id == TypeId::Float)))
      throw TableError({.column = name}, "the connector 'mysql-cdc' cannot read " + to_text(type) + "; declare a JSON column as STRING");
  }
  cdc::Scan scan{.name = read.table.name,
                 .database = cdc_pattern(options, "database-name"),
                 .table = cdc_pattern(options, "table-name"),
                 .columns = mapped(fields, &Field::name),
                 .skips_snapshot = cdc_start(options).skips_snapshot(),
                 .chunk_rows = cdc_chunk_rows(options),
                 .port = read.port,
                 .type = read.plan.type.get(),
                 .make_output = [read](OperatorContext&) { return std::make_unique<ColumnOutput>(read); },
                 .may_lock_tables = cdc_may_lock_tables(options)};
  scan.refuses_stale_rows = options.text("scan.unlogged-changes") == "fail";
  if (cdc_start(options).mode == MySqlStart::Mode::Snapshot) scan.keeping = row_keeping_of(options);
  if (options.enabled("scan.parse.online.schema.changes.enabled"))
    scan.filter = [](std::string_view /*schema*/, std::string_view name) { return !cdc::is_shadow_table(name); };
  if (!options.text("server-time-zone")) scan.assumed_zone = std::bind_front(&TimeZone::to_local, read.table.zone);
  for (const auto& [name, type] : fields) {
    if (type.id == TypeId::TimestampLtz) scan.instant_columns.push_back(name);
  }
  return scan;
}

}  // namespace weir::rows
