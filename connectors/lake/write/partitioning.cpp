#include <weir/lake/partitioning.hpp>

#include <algorithm>
#include <array>

#include <weir/base/parse_whole.hpp>
#include <weir/base/text.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/lake/file_set.hpp>
#include <weir/lake/transforms.hpp>

namespace weir::lake {
namespace {

constexpr std::array<std::string_view, 9> kTransformWords{"identity", "bucket", "truncate", "years",  "months",
                                                          "days",     "hours",  "void",     "unknown"};
constexpr std::string_view kPartitioningBlanks = " \t\r\n";
constexpr std::string_view kNameDelimiters = " \t\r\n,.()`";

class PartitioningParser {
 public:
  explicit PartitioningParser(std::string_view text) : text_(text), rest_(ascii::trimmed(text, kPartitioningBlanks)) {}

  std::vector<PartitionField> fields() {
    std::vector<PartitionField> fields;
    while (!rest_.empty()) {
      require(fields.empty() || take(','));
      fields.push_back(field());
    }
    return fields;
  }

 private:
  void require(bool condition) const {
    if (condition) return;
    throw PermanentFailure(
        "the partitioning must list columns, or years(c), months(c), days(c), hours(c), bucket(N, c) and truncate(N, c), not '" +
        std::string(text_) + "'");
  }

  bool take(char symbol) {
    rest_ = ascii::trimmed(rest_, kPartitioningBlanks);
    if (!rest_.starts_with(symbol)) return false;
    rest_.remove_prefix(1);
    return true;
  }

  std::string take_until(std::string_view delimiters) {
    std::string text(rest_.substr(0, rest_.find_first_of(delimiters)));
    rest_.remove_prefix(text.size());
    return text;
  }

  std::string name() {
    if (!take('`')) return take_until(kNameDelimiters);
    for (std::string text;; text += '`') {
      text += take_until("`");
      require(take('`'));
      if (!rest_.starts_with('`')) return text;
      rest_.remove_prefix(1);
    }
  }

  ColumnPath column() {
    ColumnPath path{name()};
    while (take('.')) path.push_back(name());
    require(std::ranges::count(path, "") == 0);
    return path;
  }

  PartitionField field() {
    const ColumnPath first = column();
    if (!take('(')) return {first};
    const std::string word = ascii::lowercase(joined(first, "."));
    const auto* known = std::ranges::find_if(kTransformWords, [&](std::string_view one) { return one == word || one == word + "s"; });
    require(known != kTransformWords.end());
    PartitionField field{column(), {static_cast<Transform::Kind>(known - kTransformWords.begin())}};
    if (field.transform.kind == Transform::Kind::Bucket || field.transform.kind == Transform::Kind::Truncate) {
      require(take(','));
      ColumnPath number = column();
      if (parse_whole<int>(field.source[0])) number.swap(field.source);
      field.transform.parameter = parse_whole<int>(joined(number, ".")).value_or(0);
      require(field.transform.parameter > 0);
    }
    require(take(')'));
    return field;
  }

  const std::string_view text_;
  std::string_view rest_;
};

std::string partition_source_text(ColumnPath path) {
  for (std::string& name : path) {
    if (name.find_first_of(kNameDelimiters) == std::string::npos) continue;
    std::string quoted = "`";
    for (const char c : name) quoted.append(c == '`' ? 2 : 1, c);
    name = quoted + "`";
  }
  return joined(path, ".");
}

}  // namespace

std::vector<PartitionField> parse_partitioning(std::string_view text) { return PartitioningParser(text).fields(); }

std::string to_text(const std::vector<PartitionField>& partitioning) {
  std::vector<std::string> fields;
  for (const auto& [source, transform] : partitioning) {
    std::string& text = fields.emplace_back(partition_source_text(source));
    if (transform.kind == Transform::Kind::Identity) continue;
    if (transform.parameter > 0) text.insert(0, std::to_string(transform.parameter) + ", ");
    text.insert(0, "(").insert(0, kTransformWords.at(static_cast<std::size_t>(transform.kind))).append(")");
  }
  return joined(fields, ", ");
}

RowPartitions::RowPartitions(const std::vector<PartitionField>& partitioning, const TableField& table, const ParquetField& rows) {
  for (const PartitionField& partition : partitioning) {
    Source& source = sources_.emplace_back(Source{partition.transform});
    const TableField* column = &table;
    const ParquetField* field = &rows;
    for (const std::string& name : partition.source) {
      column = find_field(*column, ColumnPath{name});
      const auto child = std::ranges::find(field->children, column->stored_name(), &ParquetField::name);
      if (child == field->children.end()) break;
      source.indexes.push_back(child - field->children.begin());
      field = &*child;
    }
    if (source.indexes.size() < partition.source.size()) source.indexes.clear();
    source.field = *column;
    source.unit_ns = field->type == ParquetType::Time || field->type == ParquetType::Timestamp ? field->unit_ns : column->unit_ns;
  }
}

const ParquetColumn& RowPartitions::Source::column_in(const ParquetColumn& rows) const {
  const ParquetColumn* column = &rows;
  for (const std::size_t index : indexes) column = &column->children[index];
  return *column;
}

bool RowPartitions::has_all_sources() const {
  return std::ranges::none_of(sources_, [](const Source& source) { return source.indexes.empty(); });
}

std::optional<std::string> RowPartitions::of(const ParquetColumn& rows, std::size_t row) const {
  const auto repeats = [&](const Source& source) {
    return source.indexes.empty() || has_equal_values(source.column_in(rows), row, row - 1);
  };
  if (row > 0 && std::ranges::all_of(sources_, repeats)) return std::nullopt;
  std::string packed;
  for (const Source& source : sources_) {
    Scalar value = source.indexes.empty() ? Scalar() : scalar_at(source.column_in(rows), row);
    if (auto* count = std::get_if<Int128>(&value)) *count = in_unit(*count, source.unit_ns, source.field.unit_ns);
    if (value.index() != 0 && source.transform.kind != Transform::Kind::Identity)
      value = transformed(source.transform, source.field, value);
    pack_scalar(packed, value);
  }
  return packed;
}

}  // namespace weir::lake
