#include <weir/connectors/csv_columns.hpp>

#include <algorithm>

#include <weir/connectors/csv_row.hpp>
#include <weir/connectors/field_names.hpp>
#include <weir/connectors/text_encoding.hpp>
#include <weir/connectors/value_texts.hpp>

namespace weir {
namespace {

constexpr std::size_t kHeaderExcerptBytes = 400;  // people need to see the names, not an endless line

/// The columns that may be a field's: those with its name, or else those that are spelled alike and are no other field's.
std::vector<std::size_t> columns_for(const ValuePart& field, const ValueType& record, const std::vector<std::string>& names) {
  std::vector<std::size_t> exact;
  std::vector<std::size_t> alike;
  for (std::size_t column = 0; column < names.size(); ++column) {
    const std::string_view name = without_blanks(names[column]);
    if (names[column] == field.name) exact.push_back(column);
    else if (const auto index = field_for(name, record.parts); index && &record.parts[*index] == &field) alike.push_back(column);
  }
  if (!exact.empty() || !alike.empty()) return exact.empty() ? alike : exact;
  // A header has no other rows to go by, so here the case of a single letter does not count either.
  const auto is_free = [&](const std::string& name) {
    return without_blanks(name).size() == 1 && is_near_miss(without_blanks(name), field, record.parts);
  };
  for (std::size_t column = 0; field.name.size() == 1 && column < names.size(); ++column) {
    if (is_free(names[column])) alike.push_back(column);
  }
  return alike;
}

std::string near_column_advice(const ValuePart& field, const ValueType& record, const std::vector<std::string>& names) {
  const auto near = std::ranges::find_if(names, [&](const std::string& name) { return is_near_miss(name, field, record.parts); });
  return near == names.end() ? "" : name_advice(record, field, *near);
}

}  // namespace

Result<CsvColumns> match_columns(const ValueType& record, const CsvHeaderRow& header) {
  CsvColumns columns{std::vector<const ValuePart*>(header.names.size()), {}};
  const std::string shown = "; the header is " + quoted_excerpt(header.text, kHeaderExcerptBytes);
  std::string last_advice;
  for (const ValuePart& field : record.parts) {
    const std::vector<std::size_t> found = columns_for(field, record, header.names);
    if (found.size() > 1) return Error{"column '" + std::string(field.name) + "' appears twice in the header"};
    if (found.size() == 1) {
      columns.fields[found.front()] = &field;
      continue;
    }
    const std::string advice = near_column_advice(field, record, header.names);
    if (!field.type->is_nullable()) {
      const std::string other = encoding_advice(header.text) + delimiter_advice(header.text, header.delimiter, field.name);
      return Error{"no column for " + field_text(field) + shown + (other.empty() ? advice : other)};
    }
    if (advice.empty()) continue;
    columns.warnings.push_back("no column for " + field_text(field) + ", so it stays empty" + advice);
    last_advice = advice;
  }
  if (std::ranges::all_of(columns.fields, [](const ValuePart* field) { return field == nullptr; }))
    return Error{"no column for any field" + shown + last_advice};
  return columns;
}

bool is_padded(std::string_view header, char delimiter) {
  const std::size_t first = header.find(delimiter);
  if (first == std::string_view::npos) return false;
  for (std::size_t at = first; at != std::string_view::npos; at = header.find(delimiter, at + 1)) {
    if (at + 1 == header.size() || header[at + 1] != ' ') return false;
  }
  return true;
}

std::string delimiter_advice(std::string_view header, char used, std::string_view column) {
  for (const char delimiter : kUsualDelimiters) {
    if (delimiter == used) continue;
    std::string scratch;
    CsvFields names(header, delimiter, scratch, CsvQuotes::Enclose, CsvBlanks::Skip);
    std::size_t count = 0;
    bool found = false;
    for (; const auto name = names.next(); ++count) found |= likeness(name->text, column) >= Likeness::Alike;
    if (found && count > 1) return "; set .delimiter = '" + (delimiter == '\t' ? std::string("\\t") : std::string(1, delimiter)) + "'";
  }
  return {};
}

std::string field_text(const ValuePart& field) {
  return "field '" + std::string(field.name) + "' (" + std::string(name_of(present(field).kind)) + ")";
}

}  // namespace weir
