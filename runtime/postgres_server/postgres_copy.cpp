#include <weir/shell/postgres_copy.hpp>

#include <algorithm>
#include <map>

#include <weir/encoding/ascii.hpp>
#include <weir/shell/postgres_error.hpp>
#include <weir/sql/postgres_output.hpp>

namespace weir::shell {
namespace {

using CopyFormat = CopyOptions::Format;
using WrittenCopyOptions = std::map<std::string_view, std::string>;

std::vector<std::string> parse_quoted_columns(sql::TokenCursor& cursor) {
  if (cursor.skip("*")) return {"*"};
  const bool has_parentheses = cursor.skip("(");
  std::vector<std::string> names;
  do names.push_back(cursor.any_name("a column").text);
  while (cursor.accept(","));
  if (has_parentheses) cursor.expect(")");
  return names;
}

void apply_copy_options(CopyOptions& options, const WrittenCopyOptions& written) {
  const auto value = [&](std::string_view name, const std::string& otherwise) {
    return written.contains(name) ? written.at(name) : otherwise;
  };
  const auto require = [](bool condition, const std::string& rule) {
    if (!condition) throw PostgresFailure("22023", "invalid COPY options: " + rule);
  };
  const auto character = [&](std::string_view name, char otherwise) {
    const std::string text = value(name, {otherwise});
    require(text.size() == 1 && text != "\n" && text != "\r", std::string(name) + " must be a single byte, and not a line break");
    return text[0];
  };
  const std::string format = ascii::lowercase(value("FORMAT", "text"));
  const std::string header = ' ' + ascii::lowercase(value("HEADER", "off")) + ' ';
  const std::string encoding = ascii::lowercase(value("ENCODING", "utf8"));
  const bool is_csv = format == "csv";
  require(is_csv || format == "text" || format == "binary", "FORMAT must be text, csv or binary");
  require(encoding == "utf8" || encoding == "utf-8", "ENCODING must be UTF8");
  options.format = is_csv ? CopyFormat::Csv : format == "text" ? CopyFormat::Text : CopyFormat::Binary;
  options.has_header = std::string_view(" true on 1 ").find(header) != std::string_view::npos;
  require(options.has_header || std::string_view(" false off 0 ").find(header) != std::string_view::npos, "HEADER must be a Boolean");
  options.null = value("NULL", is_csv ? "" : "\\N");
  options.delimiter = character("DELIMITER", is_csv ? ',' : '\t');
  options.quote = character("QUOTE", '"');
  options.escape = character("ESCAPE", options.quote);
  require(is_csv || (options.force_quote.empty() && !written.contains("QUOTE") && !written.contains("ESCAPE")), "only CSV has quotes");
  require(format != "binary" || (!options.has_header && !written.contains("NULL") && !written.contains("DELIMITER")),
          "the binary format has none");
  const bool is_ambiguous =
      is_csv ? options.delimiter == options.quote : options.delimiter == '\\' || ascii::is_letter_or_digit(options.delimiter);
  require(!is_ambiguous && options.null.find(options.delimiter) == std::string::npos, "this DELIMITER is ambiguous");
}

void append_copy_text(std::string& line, std::string_view value, char delimiter) {
  constexpr std::string_view kEscapes = "btnvfr";  // for the codes 8 to 13
  for (const char c : value) {
    const bool is_control = c >= '\b' && c <= '\r';
    if (is_control || c == '\\' || c == delimiter) line += '\\';
    line += is_control ? kEscapes[static_cast<std::size_t>(c - '\b')] : c;
  }
}

std::string copy_line(const PostgresRow& row, const CopyOptions& options, const std::vector<bool>& quoted) {
  const std::string special = {options.delimiter, options.quote, '\n', '\r'};
  std::string line;
  for (std::size_t i = 0; i < row.size(); ++i) {
    const std::optional<std::string>& value = row[i];
    if (i > 0) line += options.delimiter;
    if (!value) line += options.null;
    else if (options.format == CopyFormat::Text) append_copy_text(line, *value, options.delimiter);
    else if (quoted[i] || *value == options.null || value->find_first_of(special) != std::string::npos ||
             (row.size() == 1 && *value == "\\."))
      line += sql::escaped_in_quotes(*value, options.quote, options.escape);
    else line += *value;
  }
  return line += '\n';
}

std::vector<bool> force_quoted(const rows::Fields& fields, const std::vector<std::string>& names) {
  std::vector<bool> quoted(fields.size(), std::ranges::count(names, "*") > 0);
  for (const std::string& name : names) {
    const auto found = std::ranges::find_if(fields, [&](const rows::Field& field) { return sql::equal_but_for_case(field.name, name); });
    if (found != fields.end()) quoted[static_cast<std::size_t>(found - fields.begin())] = true;
    else if (name != "*") throw PostgresFailure("42703", "there is no column '" + name + "' for FORCE_QUOTE");
  }
  return quoted;
}

}  // namespace

CopyOptions parse_copy_options(sql::TokenCursor& cursor) {
  CopyOptions options;
  WrittenCopyOptions written;
  cursor.skip("WITH");
  const bool is_list = cursor.skip("(");
  while (is_list ? !cursor.accept(")") : !cursor.at(";") && !cursor.at(sql::Token::Kind::End)) {
    const std::string_view name = cursor.one_of(
        {"FORMAT", "CSV", "BINARY", "HEADER", "DELIMITER", "NULL", "QUOTE", "ESCAPE", "ENCODING", "FORCE_QUOTE", "FORCE QUOTE"});
    cursor.skip("AS");
    if (name.starts_with("FORCE")) options.force_quote = parse_quoted_columns(cursor);
    else if (name == "CSV" || name == "BINARY") written["FORMAT"] = name;
    else written[name] = name == "HEADER" && (!is_list || cursor.at(",") || cursor.at(")")) ? "on" : cursor.take().text;
    cursor.skip(",");
  }
  apply_copy_options(options, written);
  return options;
}

std::int64_t send_copy(PostgresChannel& channel, PostgresRows& rows, const CopyOptions& options) {
  const bool is_binary = options.format == CopyFormat::Binary;
  const std::vector<bool> quoted = force_quoted(rows.fields(), options.force_quote);
  std::string response = big_endian(is_binary ? 1 : 0, 1) + big_endian(std::ssize(quoted), 2);
  PostgresRow names;
  for (const rows::Field& field : rows.fields()) {
    response += big_endian(is_binary ? 1 : 0, 2);
    names.emplace_back(field.name);
  }
  channel.send('H', response);
  if (options.has_header) channel.send('d', copy_line(names, options, std::vector<bool>(names.size())));
  // Clients expect the binary header in the same message as what follows it.
  std::string header = std::string("PGCOPY\n\377\r\n") + std::string(9, '\0');
  const PostgresFormats formats = {is_binary ? PostgresFormat::Binary : PostgresFormat::Text};
  std::int64_t count = 0;
  for (; rows.has_row(); ++count) {
    const PostgresRow& row = rows.take(formats);
    channel.send('d', is_binary ? std::exchange(header, "") + data_row(row) : copy_line(row, options, quoted));
  }
  if (is_binary) channel.send('d', header + big_endian(-1, 2));
  channel.send('c');
  return count;
}

}  // namespace weir::shell
