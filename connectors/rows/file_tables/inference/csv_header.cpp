#include <weir/tables/csv_header.hpp>

#include <algorithm>
#include <map>

#include <weir/connectors/csv_columns.hpp>
#include <weir/tables/builtin_formats.hpp>
#include <weir/tables/csv_dialect.hpp>
#include <weir/tables/row_faults.hpp>
#include <weir/tables/row_sample.hpp>
#include <weir/tables/type_candidates.hpp>

namespace weir::rows {
namespace {

struct LeadingCsvRow {
  std::string text;
  FilePosition begin;
  std::vector<std::string> fields;
  std::size_t width = 0;     // the number of fields up to the last one that is not blank
  bool has_values = false;   // a field is a number, a boolean or a time, which names rarely are
  bool follows_gap = false;  // the row before it is blank
};

/// The first rows of a file that are not blank, split with one dialect.
struct CsvLayout {
  char delimiter = ',';
  std::optional<char> declared_delimiter = {};  // by a line "sep="
  std::vector<LeadingCsvRow> rows = {};
  std::size_t width = 0;   // of the table
  std::size_t titles = 0;  // the number of rows above the header

  const LeadingCsvRow& header() const { return rows[titles]; }
  bool has_several_columns() const { return width > 1 && header().width > 1 && header().fields.size() >= width; }
};

/// The greatest width among the rows with the most frequent number of fields, so that titles and malformed rows do not count.
std::size_t csv_table_width(const std::vector<LeadingCsvRow>& rows) {
  std::map<std::size_t, std::pair<std::size_t, std::size_t>> by_size;
  std::pair<std::size_t, std::size_t> best;
  for (const LeadingCsvRow& row : rows) {
    auto& [count, width] = by_size[row.fields.size()];
    width = std::max(width, row.width);
    best = std::max(best, std::pair(++count, width));
  }
  return best.second;
}

/// Titles are narrower than the table, but so is a header whose last columns have no names. The first row of full width is therefore
/// the header only if it has no values, and if the rows above it are set apart or could not be a header.
std::size_t count_csv_titles(const CsvLayout& layout) {
  constexpr std::ptrdiff_t kMaxTitles = 19;  // as many as TextRows skips
  const auto first = layout.rows.begin();
  const auto full = std::ranges::find_if(layout.rows, [&](const LeadingCsvRow& row) { return row.width >= layout.width; });
  if (full == layout.rows.end() || full->has_values || full - first > kMaxTitles) return 0;
  const auto is_title = [&](const LeadingCsvRow& row) { return row.width == 1 || row.fields.size() < layout.width || row.has_values; };
  return full->follows_gap || std::all_of(first, full, is_title) ? static_cast<std::size_t>(full - first) : 0;
}

CsvLayout read_csv_layout(const std::string& file, const TableOptions& options) {
  constexpr std::size_t kRows = 100;  // several times the number of titles
  constexpr std::string_view kDeclaration = "sep=";
  const CsvDialect dialect = csv_dialect_of(options);
  TypeCandidates types(FieldReader::Dialect::Csv, dialect.times, dialect.values);
  CsvLayout layout{.delimiter = dialect.delimiter};
  RowSample sample(file, csv_format(options)->scanner());
  bool follows_gap = false;
  for (auto row = sample.next(); row && layout.rows.size() < kRows; row = sample.next()) {
    if (row->begin.line == 1 && row->text.starts_with(kDeclaration) && row->text.size() == kDeclaration.size() + 1) {
      layout.declared_delimiter = row->text.back();
      continue;
    }
    const std::string text(row->text);
    LeadingCsvRow split{text, row->begin, split_csv_row(text, dialect).value_or(std::vector{text})};
    for (std::size_t i = 0; i < split.fields.size(); ++i) {
      const std::string_view field = trimmed(split.fields[i]);
      if (!field.empty()) split.width = i + 1;
      split.has_values = split.has_values || !types.type_of(types.narrowed({}, field)).is_text();
    }
    split.follows_gap = std::exchange(follows_gap, split.width == 0);
    if (split.width > 0) layout.rows.push_back(std::move(split));
  }
  layout.width = csv_table_width(layout.rows);
  if (!dialect.ignores_surplus) layout.titles = count_csv_titles(layout);
  return layout;
}

/// Whether another delimiter than the comma yields a table. One column with values such as "red;green" looks like a table below a title,
/// so titles need more evidence.
bool is_plausible_csv_layout(const CsvLayout& layout) {
  if (!layout.has_several_columns()) return false;
  return layout.titles == 0 || layout.header().follows_gap || layout.rows.front().fields.size() > 1 || layout.rows.back().has_values;
}

struct DetectedDelimiter {
  char chosen = ',';
  std::optional<char> rival = {};  // fits equally well
};

/// Chooses the delimiter whose table begins first, since a wrong one can split the values but not the header. The comma wins a tie.
DetectedDelimiter detect_csv_delimiter(const std::string& file, TableOptions options) {
  CsvLayout best = read_csv_layout(file, options);
  if (best.declared_delimiter) return {*best.declared_delimiter};
  std::optional<char> rival;
  for (const char delimiter : kUsualDelimiters) {
    if (delimiter == ',') continue;
    options.set("field-delimiter", std::string(1, delimiter));
    CsvLayout other = read_csv_layout(file, options);
    if (!is_plausible_csv_layout(other)) continue;
    if (!best.has_several_columns() || other.header().begin.line < best.header().begin.line) {
      best = std::move(other);
      rival.reset();
    } else if (other.header().begin.line == best.header().begin.line) {
      rival = delimiter;
    }
  }
  return {best.delimiter, rival};
}

/// Throws for a header with which the source could not read the file.
void require_usable_csv_header(const std::string& file, const CsvLayout& layout, const CsvDialect& dialect) {
  const Row header{layout.header().text, layout.header().begin};
  if (!is_utf8(header.text) || header.text.find('\0') != std::string_view::npos)
    throw PermanentFailure(with_encoding_advice(format_error(file, header, 0, "the header cannot be read"), header).message);
  if (layout.header().fields.size() < layout.width && !dialect.ignores_surplus && !dialect.ignores_errors)
    throw PermanentFailure(format_error(file, header, 0, "this line has fewer fields than the rows, and no other is a header").message);
}

std::vector<std::string> csv_header_warnings(const std::string& file, const CsvLayout& layout) {
  std::vector<std::string> warnings;
  const std::string place = file + ":" + std::to_string(layout.header().begin.line) + ": ";
  if (layout.titles > 0) warnings.push_back(place + "this line is taken as the header, and the lines above it are skipped");
  const std::vector<std::string>& names = layout.header().fields;
  for (std::size_t i = 1; i < std::min(names.size(), layout.width); ++i) {  // the first may be the unnamed index of a data frame
    if (names[i].empty() || &*std::ranges::find(names, names[i]) != &names[i])
      warnings.push_back(place + "column " + std::to_string(i + 1) + " is not read, because it has no name of its own");
  }
  return warnings;
}

}  // namespace

std::optional<DetectedHeader> detect_csv_header(const std::string& file, const TableOptions& options) {
  TableOptions completed = options;
  TableOptions::Values added;
  const auto add = [&](const std::string& key, const std::string& value) { completed.set(key, added[key] = value); };
  const auto [delimiter, rival] = options.has("field-delimiter") ? DetectedDelimiter{} : detect_csv_delimiter(file, options);
  if (delimiter != ',') add("field-delimiter", std::string(1, delimiter));
  CsvLayout layout = read_csv_layout(file, completed);
  if (!layout.rows.empty() && !options.has("trim-spaces") && layout.header().width > 1 &&
      is_padded(layout.header().text, layout.delimiter)) {
    add("trim-spaces", "true");
    layout = read_csv_layout(file, completed);
  }
  if (layout.rows.empty()) return std::nullopt;
  require_usable_csv_header(file, layout, csv_dialect_of(completed));
  DetectedHeader header{layout.header().fields, layout.header().begin.line, std::move(added), csv_header_warnings(file, layout)};
  if (rival)
    header.warnings.push_back(file + ": the delimiter is taken to be '" + delimiter + "', but may be '" + *rival +
                              "'; set 'csv.field-delimiter'");
  return header;
}

}  // namespace weir::rows
