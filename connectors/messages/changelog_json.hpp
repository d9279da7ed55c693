// The JSON formats of change data capture tools, as codecs for records of type Change<T> (operators/changelog.hpp):
//
//   pipeline.source("orders", Kafka<Change<Order>>{.brokers = …, .topic = "shop.orders", .codec = debezium_json()})
//       .sink("copy", KafkaTopic{.brokers = …, .topic = "copy", .codec = canal_json(), .key = "id"});
//
// A source makes one Change of each row of a message, and none of a tombstone or a schema change. It reads Debezium's messages with or
// without Kafka Connect's "payload" around them. A sink writes one message for each Change, and any other record as an insertion. Rows
// are mapped as in json_format.hpp, and changelog_envelope.hpp has the envelopes.
#pragma once

#include <vector>

#include <weir/connectors/message_codec.hpp>

namespace weir {

struct ChangelogJsonOptions {
  /// The members that form the primary key. A source reads an update that changes one of them as a removal and an insertion, since the
  /// two rows of a Change must have the same key. Debezium does that itself, but Canal and Maxwell do not.
  std::vector<std::string> key = {};
  std::string database = {};  // if these are not empty, a source skips the messages of other databases and tables
  std::string table = {};
  Notation notation = {};  // of the rows: names of members, formats and zones of times
};

SharedCodec debezium_json(ChangelogJsonOptions options = {});
SharedCodec canal_json(ChangelogJsonOptions options = {});
SharedCodec maxwell_json(ChangelogJsonOptions options = {});
bool is_changelog_codec(const MessageCodec& codec);

/// The encoder of these codecs. A sink that takes changes apart, to find their keys, makes it for the type of the rows.
class ChangeEncoder : public CodecEncoder {
 public:
  /// One of the rows may be null.
  virtual void append_change(std::string& out, const void* before, const void* after) const = 0;
};

}  // namespace weir
