// Tables of files on this machine. They are read by FileRows and written by PartFiles, so exactly once.
#include <utility>

#include <weir/connectors/file_rows.hpp>
#include <weir/dataflow/ordered_splits.hpp>
#include <weir/dataflow/pruned_splits.hpp>
#include <weir/tables/builtin_tables.hpp>
#include <weir/tables/file_lines.hpp>
#include <weir/tables/local_table.hpp>
#include <weir/tables/table_nodes.hpp>
#include <weir/tables/text_statistics.hpp>

namespace weir::rows {
namespace {

FileOptions file_options_for(const FileScan& scan) {
  const auto interval = scan.table().monitor_interval();
  return {.path = files_pattern(scan.table().spec().options),
          .follow = interval ? Follow::NewFiles : Follow::No,
          .look_every = interval.value_or(Duration(0)),
          .errors = {scan.table().format().facts().bad_rows},
          .rows_per_second = scan.plan().rows_per_second,
          .max_row_bytes = kMaxRowBytes};
}

class TableFileSource final : public AnySource, public FileRows, public OrderedSplits, public PrunedSplits {
 public:
  explicit TableFileSource(FileScan scan) : FileRows(file_options_for(scan)), scan_(std::move(scan)), local_(scan_) {}

  std::vector<std::string> discover() override {
    if (may_be_empty(scan_.table().spec()) && list_files(options().path).files.empty()) return {};
    std::vector<std::string> names = splits();
    std::erase_if(names, [&](const std::string& name) { return !local_.reads(name); });
    return names;
  }
  std::optional<std::vector<FoundSplit>> look() override {
    auto found = FileRows::look();
    if (found) std::erase_if(*found, [&](const FoundSplit& split) { return !local_.reads(split.name); });
    return found;
  }
  std::string own_name(std::string file) const override { return own_name_of(std::move(file)); }
  std::optional<Duration> rediscover() const override { return look_every(); }
  std::size_t concurrent_splits() const override { return in_order_ ? 1 : options().side_by_side; }
  bool can_pause() const override { return !in_order_; }
  bool reads_in_order() const override { return in_order_; }
  bool is_pruned(const std::string& split) const override { return scan_.is_pruned(absolute_name(split)); }
  SplitLag split_lag_at(const std::string& split, const SplitPosition& at) const override { return unread_bytes(split, at); }
  const RecordType& any_type() const override { return *scan_.plan().type; }

  std::unique_ptr<AnySplitReader> open_any(const std::string& split, const SplitPosition& from, OperatorContext& context) override {
    const auto make = [this, file = scanned_file(split), metrics = context.metrics()](const OpenRows& open) {
      const MetricScope scope(metrics);  // the readers of a large file are made after it was opened
      return scan_.reader(file, [&](auto scanner, auto parser) { return open({std::move(scanner), std::move(parser)}); });
    };
    return open_reader(split, from, make, context);
  }

 private:
  const FileScan scan_;
  const bool in_order_ = scan_.table().reads_in_order(scan_.plan());
  LocalScan local_;
};

class TableFileWriter final : public RowWriter {
 public:
  TableFileWriter(const FileTable& table, const LocalWriting& writing) : lines_(table), parts_(writing) {}

  void open(OperatorContext& context) override { parts_.open(context); }
  void write(RowBatch& batch) override {
    lines_.write(batch, [&](const std::string& folder, std::string_view lines) { parts_.write(folder, lines); });
  }
  void on_processing_time(ProcessingTime now) override { parts_.on_processing_time(now); }
  void before_snapshot(CheckpointId checkpoint) override { parts_.before_snapshot(checkpoint); }
  void on_complete(CheckpointId checkpoint) override { parts_.on_complete(checkpoint); }
  void finish() override { parts_.finish(); }

 private:
  FileLines lines_;
  LocalParts parts_;
};

class FilesystemConnector final : public TableConnector {
 public:
  OptionRules options(const TableSpec& /*table*/) const override { return option_group("local-files"); }

  SourceProperties reading(const TableSpec& table) const override {
    local_path(table.options);
    path_pattern(table.options);
    return FileTable(table).properties(FileScan::metadata());
  }

  std::shared_ptr<const TableStatistics> statistics(const TableSpec& table) const override { return statistics_of_text_files(table); }

  void check_trial(const TableSpec& table) const override { check_local_trial(table.options); }
  GraphNode source(const TableSpec& table, const ReadPlan& plan) const override {
    GraphNode node = source_node([scan = FileScan(FileTable(table), plan)] { return std::make_unique<TableFileSource>(scan); });
    node.reads = {local_path(table.options)};
    return node;
  }

  SinkProperties writing(const TableSpec& table) const override {
    local_path(table.options);
    return {.takes = FileLines(FileTable(table)).table().format().facts().changes, .can_overwrite = true};
  }

  GraphNode sink(const TableSpec& spec, const WritePlan& plan) const override {
    const FileTable table(spec);
    LocalWriting writing = local_writing(table, plan);
    writing.parts.suffix = "." + table.format().facts().extension;
    writing.parts.header = FileLines(table).header();
    return writing.describe(sink_node(plan.name, [table, writing] { return std::make_unique<TableFileWriter>(table, writing); }));
  }
};

}  // namespace

TableConnectorPtr filesystem_connector() { return std::make_shared<FilesystemConnector>(); }

}  // namespace weir::rows
