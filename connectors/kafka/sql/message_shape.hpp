// Which columns of a table a message has in its key and in its value, and in which formats. Values; constructors throw TableError.
#pragma once

#include <optional>
#include <string>

#include <weir/kafka_tables/kafka_options.hpp>
#include <weir/avro_tables/message_side.hpp>

namespace weir::rows {

struct MessageShape {
  KafkaTable kind;
  std::optional<MessageSide> key;
  MessageSide value;

  RowChanges changes() const { return kind == KafkaTable::Upsert ? RowChanges::Upserts : value.facts().changes; }
};

MessageShape message_shape_of(KafkaTable kind, const TableSpec& table);

}  // namespace weir::rows
