// All formats of keys and values: the built-in ones, and those that need a schema registry. `key` is the option that names the format:
// "format", "key.format" or "value.format". The functions throw TableError.
#pragma once

#include <weir/tables/message_side.hpp>

namespace weir::rows {

MessageSide message_side(const TableOptions& options, const std::string& key, ColumnList columns, Fields fields);

}  // namespace weir::rows
