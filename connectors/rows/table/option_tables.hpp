// Each connector and each format declares its options once, in a file named options.txt in its folder. Validation, defaults, the masking
// of secrets, `weir connectors` and the reference in the manual all come from these tables. The build embeds the files in the binary,
// so the tables are available without the connector's module. Any thread.
//
//   file    := (heading line*)*                           empty lines and lines that start with "#" are skipped
//   heading := "[" ("connector" | "format" | "group") name "]" sentence
//   line    := keys "|" type "|" default "|" sentence
//            | "ignored" keys+ ("|" notice)?              options that only tune Flink; they give a notice, which follows "option 'KEY'"
//            | "unsupported" keys+                        options that would change results; they are errors
//            | "include" group prefix?                    the options of a group, with the prefix before each key
//            | "conditional" group prefix?                the same for the manual; TableConnector::options() adds them where they apply
//   keys    := key ("=" older key)?                       a key that ends in "*" matches a prefix; the first match wins
//   type    := "string" | "boolean" | "integer" (least most?)? | "number" | "duration" | "size" | "list" | "enum" value+
//            | "format" | "secret" | "identity"           see OptionType
//   default := "required" | "'" value "'" | nothing
//
// Code may refer to the values of an enum by their positions, so append new values at the end.
#pragma once

#include <span>

#include <weir/tables/table_options.hpp>

namespace weir::rows {

/// What the build knows about a folder that has an options.txt. Its connector.cmake supplies the module's properties.
struct ConnectorFolder {
  std::string_view name;
  std::string_view options;   // the text of the file
  std::string_view module;    // the SQL module that has its code; empty if the binary has it
  std::string_view packages;  // the Debian packages of the libraries that the module loads
  std::string_view schemes;   // the URL schemes of the file systems that it implements, as in " s3 hdfs "
};
/// Defined in a source that deploy/cmake/WeirModules.cmake generates.
std::span<const ConnectorFolder> connector_folders();

struct OptionTable {
  enum class Kind : std::uint8_t { Connector, Format, Group };

  Kind kind;
  std::string name;
  std::string description;
  const ConnectorFolder* folder;
  OptionRules rules = {};
  OptionRules conditional_rules = {};
};

/// All tables, sorted by name, with their groups included. Throws Bug if a file breaks the grammar.
const std::vector<OptionTable>& option_tables();
/// Null if there is no such table.
const OptionTable* find_option_table(OptionTable::Kind kind, std::string_view name);
/// The names of all tables of a kind.
std::vector<std::string> option_table_names(OptionTable::Kind kind);

/// The rules of a group, with the prefix before each key.
OptionRules option_group(std::string_view name, std::string_view prefix = {});
/// The rules of the formats that a table selects through `rules`. The keys of the format json that 'value.format' selects start with
/// "value.json.". Throws TableError for an unknown format.
OptionRules selected_format_rules(const OptionRules& rules, const TableOptions& options);

/// Whether an option's value must not be shown. That holds for the secrets of all tables, and, since a key may be misspelled, for keys
/// that look like those of passwords or tokens. It also holds for URLs that contain a password.
bool is_secret_option(std::string_view key, std::string_view value);

}  // namespace weir::rows
