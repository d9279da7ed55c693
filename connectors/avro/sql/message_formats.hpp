// All formats of keys and values: the built-in ones, and those that need a schema registry. `key` is the option that names the format:
// "format", "key.format" or "value.format". The functions throw TableError.
#pragma once

#include <weir/tables/message_side.hpp>

namespace weir::rows {

/// The rules for the options of that format; none if the option is not given.
OptionRules message_format_options(const TableOptions& options, const std::string& key);
MessageSide message_side(const TableOptions& options, const std::string& key, ColumnList columns, Fields fields);

}  // namespace weir::rows
