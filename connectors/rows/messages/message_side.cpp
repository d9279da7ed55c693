#include <weir/tables/message_side.hpp>

#include <utility>

#include <weir/tables/codec_format.hpp>
#include <weir/tables/table_modules.hpp>
#include <weir/tables/table_nodes.hpp>

namespace weir::rows {

MessageSide message_side(const TableOptions& options, const std::string& key, ColumnList columns, Fields fields) {
  const std::string name = options.required(key);
  if (is_builtin_format(name)) return {make_builtin_message_format(options, key), std::move(columns), std::move(fields)};
  if (name == "parquet") throw TableError({.option = key}, "the format 'parquet' is supported only for files");

  // The options have been validated, so some folder declares the format.
  const ConnectorFolder& folder = *find_option_table(OptionTable::Kind::Format, name)->folder;
  const auto entry = reinterpret_cast<FormatEntry*>(module_function(folder, "format", key, "the format '" + name + "'"));
  const MessagePart part = key == "key.format" ? MessagePart::Key : MessagePart::Value;
  PayloadFormatPtr format;
  entry({name, options.under(key.substr(0, key.rfind("format")) + name + "."), part, fields}, format);
  return {std::move(format), std::move(columns), std::move(fields)};
}

MessageSide payload_of(const TableSpec& table) {
  const ColumnList columns = physical_columns(table);
  MessageSide payload = message_side(table.options, "format", columns, fields_of(table, columns));
  refuse_key_of_appends(table, payload);
  return payload;
}

}  // namespace weir::rows
