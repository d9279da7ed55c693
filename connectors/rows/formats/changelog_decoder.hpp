// Reads the JSON messages of a changelog format (connectors/changelog_envelope.hpp) as rows with signs. The messages are parsed into
// columns of the whole envelope, from which take() gathers the rows.
#pragma once

#include <weir/connectors/changelog_envelope.hpp>
#include <weir/tables/json_rules.hpp>
#include <weir/tables/table_format.hpp>

namespace weir::rows {

/// A metadata column, and where the envelope has its value.
struct EnvelopeMetadata {
  enum class Form : std::uint8_t {
    Value,          // a timestamp is a number of milliseconds
    Seconds,        // a timestamp in seconds
    BesidePayload,  // stays at the top level when the envelope is wrapped in "payload"
  };

  MetadataKey key;
  std::string member;
  Form form = Form::Value;
  std::string entry = {};  // if not empty, the member is an object, and this entry of it has the value
};

/// Messages are read only if the whole text of this member matches the pattern, which has Java's syntax.
struct EnvelopeFilter {
  std::string member;
  std::string pattern;
};

/// A changelog format with a table's options. A value.
struct ChangelogReading {
  const ChangelogEnvelope* envelope = nullptr;
  std::vector<EnvelopeMetadata> metadata;
  JsonRules rules = {};
  bool is_in_payload = false;  // Kafka Connect has wrapped the envelope: {"schema": …, "payload": envelope}
  std::vector<EnvelopeFilter> filters = {};
};

std::unique_ptr<RowDecoder> changelog_decoder(std::string place, FormatReading reading, ChangelogReading changelog);

}  // namespace weir::rows
