// Reads a table from topics. Each partition has a decoder for values and one for keys, which fill columns straight from the fetched bytes.
// A message gives a row for each pair of a row of its value and one of its key; mostly that is one.
#pragma once

#include <weir/kafka_tables/message_shape.hpp>

namespace weir::rows {

/// What METADATA columns may name: the message's own, and those of the value's format behind "value.".
std::vector<MetadataKey> readable_metadata(const MessageShape& shape);

GraphNode topic_source(const TableSpec& table, const MessageShape& shape, const ReadPlan& plan);

}  // namespace weir::rows
