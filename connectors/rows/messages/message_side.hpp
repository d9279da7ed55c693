// Which columns of a table the key and the value of a message have, and in which formats. Values.
#pragma once

#include <optional>

#include <weir/tables/table_format.hpp>

namespace weir::rows {

/// The key or the value.
struct MessageSide {
  PayloadFormatPtr format;
  ColumnList columns;  // of the table
  Fields fields;       // the same columns, as the format calls them
  PayloadFormat::Facts facts = format->facts();
};

/// `key` is the option that names the format: "format", "key.format" or "value.format". Loads the format's module, if it has one. Throws
/// TableError.
MessageSide message_side(const TableOptions& options, const std::string& key, ColumnList columns, Fields fields);
/// All physical columns, in 'format'. Refuses a primary key unless the format is a changelog.
MessageSide payload_of(const TableSpec& table);

struct MessageShape {
  MessageSide value;
  std::optional<MessageSide> key = {};
  bool upserts = false;  // the key is the primary key, and a message without a value deletes its row

  RowChanges changes() const { return upserts ? RowChanges::Upserts : value.facts.changes; }
};

/// Throws TableError, since append-only messages may repeat a key.
inline void refuse_key_of_appends(const TableSpec& table, const MessageSide& payload) {
  if (!table.primary_key.empty() && payload.facts.changes == RowChanges::Appends)
    throw TableError("append-only messages cannot keep a PRIMARY KEY; leave it out, or set 'format' = 'debezium-json'");
}

}  // namespace weir::rows
