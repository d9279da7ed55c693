#include <weir/parquet_tables/footer_estimates.hpp>

#include <algorithm>
#include <cmath>

#include <weir/connectors/file_set.hpp>
#include <weir/parquet/split_inputs.hpp>
#include <weir/parquet_tables/parquet_options.hpp>
#include <weir/parquet_tables/plain_values.hpp>
#include <weir/parquet_tables/vector_columns.hpp>
#include <weir/tables/local_table.hpp>
#include <weir/tables/table_nodes.hpp>
#include <weir/tables/table_statistics.hpp>

namespace weir::rows {
namespace {

constexpr std::size_t kSampledNames = 1024;  // files whose size and partition are looked at
constexpr std::size_t kSampledFooters = 8;
constexpr std::size_t kSampledGroups = 64;       // of all files together
constexpr std::size_t kSampledDictionaries = 4;  // of a column

/// Returns up to `most` evenly spaced indexes, which include the first and the last.
std::vector<std::size_t> evenly_spaced(std::size_t size, std::size_t most) {
  std::vector<std::size_t> indexes(std::min(size, most));
  for (std::size_t i = 1; i < indexes.size(); ++i) indexes[i] = i * (size - 1) / (indexes.size() - 1);
  return indexes;
}

std::optional<double> as_number(const Datum& value, const DataType& type) {
  if (type.storage() == Storage::Text) return std::nullopt;
  return type.is_real() ? value.real() : static_cast<double>(value.integer());
}

/// Returns the number of equally frequent values of which a sample is expected to show `seen`, at most `limit`.
double values_behind_sample(double seen, double sample_size, double limit) {
  constexpr int kBisections = 30;
  double low = seen;
  double high = std::max(seen, limit);
  for (int step = 0; step < kBisections; ++step) {
    const double middle = std::sqrt(low * high);
    (-middle * std::expm1(-sample_size / middle) < seen ? low : high) = middle;
  }
  return std::round(high);
}

/// Sums up what the sampled row groups say of one column.
class ColumnSample {
 public:
  explicit ColumnSample(DataType type) : type_(std::move(type)) {}

  bool wants_dictionary() const { return counted_chunks_ < kSampledDictionaries; }
  bool has_counts() const { return counted_chunks_ > 0; }

  void add(double rows, const ChunkStatistics& chunk, const std::optional<PlainValues::Bounds>& bounds) {
    const double values = rows - static_cast<double>(chunk.nulls.value_or(0));
    rows_ += rows;
    values_ += values;
    if (values == 0) return;
    ++chunks_;
    if (chunk.distinct && *chunk.distinct > 0) {
      ++counted_chunks_;
      counted_values_ += values;
      distinct_ += static_cast<double>(*chunk.distinct);
      most_distinct_ = std::max(most_distinct_, static_cast<double>(*chunk.distinct));
    }
    if (bounds) bounds_.push_back(*bounds);
  }

  /// A writer that uses dictionaries omits them only where most values differ.
  enum class Writer : std::uint8_t { UsesDictionaries, Unknown };

  ColumnStatistics estimate(double table_rows, Writer writer) {
    if (rows_ == 0) return {};
    ColumnStatistics column{.null_share = 1 - values_ / rows_};
    const double values = table_rows * values_ / rows_;
    double limit = values;
    const bool has_bounds = chunks_ > 0 && bounds_.size() == chunks_;
    if (has_bounds) {
      const auto is_less = [](const Datum& a, const Datum& b) { return compare(a, b) < 0; };
      std::ranges::sort(bounds_, is_less, &PlainValues::Bounds::min);
      column.min = as_number(bounds_.front().min, type_);
      column.max = as_number(std::ranges::max(bounds_, is_less, &PlainValues::Bounds::max).max, type_);
      if (column.min && !type_.is_real()) limit = std::min(limit, *column.max - *column.min + 1);
    }
    if (!has_counts()) {
      if (writer == Writer::UsesDictionaries || limit < values) column.distinct = limit;
      return column;
    }
    const auto chunks = static_cast<double>(counted_chunks_);
    const double distinct = has_bounds && is_clustered() ? distinct_ * values / counted_values_
                                                         : values_behind_sample(distinct_ / chunks, counted_values_ / chunks, limit);
    column.distinct = std::min(limit, std::max(distinct, most_distinct_));
    return column;
  }

 private:
  /// Returns true if the row groups have different values, as in a sorted table. The bounds must be sorted.
  bool is_clustered() const {
    const auto overlap = [](const PlainValues::Bounds& a, const PlainValues::Bounds& b) { return compare(a.max, b.min) > 0; };
    return compare(bounds_.front().min, bounds_.back().max) != 0 && std::ranges::adjacent_find(bounds_, overlap) == bounds_.end();
  }

  DataType type_;
  double rows_ = 0;
  double values_ = 0;  // that are not NULL
  std::size_t chunks_ = 0;
  std::vector<PlainValues::Bounds> bounds_;
  // Of the chunks whose number of distinct values is known.
  std::size_t counted_chunks_ = 0;
  double counted_values_ = 0;
  double distinct_ = 0;
  double most_distinct_ = 0;
};

ColumnStatistics partition_statistics(std::vector<Datum> values, const DataType& type) {
  const auto files = static_cast<double>(values.size());
  ColumnStatistics column{.null_share = static_cast<double>(std::erase(values, Datum())) / files};
  if (values.empty()) return column;
  std::ranges::sort(values, [](const Datum& a, const Datum& b) { return compare(a, b) < 0; });
  column.min = as_number(values.front(), type);
  column.max = as_number(values.back(), type);
  column.distinct = static_cast<double>(std::unique(values.begin(), values.end()) - values.begin());
  return column;
}

class FooterEstimator {
 public:
  explicit FooterEstimator(const TableSpec& table)
      : scan_(FileTable(table, nullptr), {}), fields_(scan_.reading().fields), partitions_(table.partition_keys.size()) {
    for (const Field& field : fields_) samples_.emplace_back(field.type);
  }

  TableStatistics estimate() {
    const TableSpec& table = scan_.table().spec();
    const double bytes = list();
    if (files_.empty()) return {};
    const std::vector<std::size_t> sampled = evenly_spaced(files_.size(), kSampledFooters);
    double sampled_rows = 0;
    double sampled_bytes = 0;
    for (const std::size_t index : sampled) {
      sampled_rows += add_footer(files_[index].name, kSampledGroups / sampled.size());
      sampled_bytes += static_cast<double>(files_[index].bytes);
    }
    TableStatistics found{std::round(sampled_rows * (bytes / sampled_bytes)), std::vector<ColumnStatistics>(table.columns.size())};
    using enum ColumnSample::Writer;
    const auto writer = std::ranges::any_of(samples_, &ColumnSample::has_counts) ? UsesDictionaries : Unknown;
    for (std::size_t i = 0; i < samples_.size(); ++i) found.columns[scan_.table().stored()[i]] = samples_[i].estimate(found.rows, writer);
    for (std::size_t i = 0; const std::uint32_t key : table.partition_keys)
      found.columns[key] = partition_statistics(std::move(partitions_[i++]), table.columns[key].type);
    return found;
  }

 private:
  /// Samples the files, and returns the size of all in bytes.
  double list() {
    const std::vector<std::string> names = list_files(files_pattern(scan_.table().spec().options)).files;
    if (names.empty() && !may_be_empty(scan_.table().spec())) throw PermanentFailure("the table has no files");
    const std::vector<std::size_t> sampled = evenly_spaced(names.size(), kSampledNames);
    LocalScan local(scan_);
    double bytes = 0;
    for (const std::size_t index : sampled) {
      ScannedFile file = scanned_file(names[index]);
      const auto partition = scan_.table().partition_of(std::string_view(file.path).substr(0, file.path.rfind('/')));
      if (!partition || !local.reads(file.name)) continue;
      for (std::size_t i = 0; i < partitions_.size(); ++i) partitions_[i].push_back((*partition)[i]);
      bytes += static_cast<double>(file.bytes) * static_cast<double>(names.size()) / static_cast<double>(sampled.size());
      files_.push_back(std::move(file));
    }
    return bytes;
  }

  /// Returns the number of the file's rows.
  double add_footer(const std::string& name, std::size_t most_groups) {
    ParquetFile file({name, open_local_parquet(name), parquet_schema(fields_)});
    if (!file.open()) throw PermanentFailure(name + " is not complete");
    const std::vector<std::size_t> groups = evenly_spaced(file.groups(), most_groups);
    for (std::size_t field = 0; field < fields_.size(); ++field) {
      const auto values = PlainValues::of(file.flat_column(field), fields_[field].type, int96_zone(scan_.table().spec()));
      for (const std::size_t index : groups) {
        const auto group = static_cast<int>(index);
        ChunkStatistics chunk = file.statistics(group, field);
        if (!chunk.distinct && samples_[field].wants_dictionary()) chunk.distinct = file.dictionary_size(group, field);
        samples_[field].add(static_cast<double>(file.rows_of(group)), chunk, values ? values->bounds(chunk) : std::nullopt);
      }
    }
    double rows = 0;
    for (int group = 0; group < file.groups(); ++group) rows += static_cast<double>(file.rows_of(group));
    return rows;
  }

  const FileScan scan_;
  const Fields& fields_;  // those that are in the files
  std::vector<ScannedFile> files_;
  std::vector<ColumnSample> samples_;           // for each field
  std::vector<std::vector<Datum>> partitions_;  // for each partition column, its value in each file
};

}  // namespace

std::shared_ptr<const TableStatistics> estimate_from_footers(const TableSpec& table) {
  try {
    return std::make_shared<const TableStatistics>(FooterEstimator(table).estimate());
  } catch (const std::exception&) {
    return nullptr;  // the job reports it, if it reads that file and column
  }
}

}  // namespace weir::rows
