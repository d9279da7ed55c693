#include <algorithm>
#include <array>

#include <weir/connectors/number_text.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/lake/delta_library.hpp>

namespace weir::lake::delta {
namespace {

/// From these versions on, a protocol lists its features.
constexpr int kListingReader = 3;
constexpr int kListingWriter = 7;

struct Feature {
  std::string_view name;
  int reader = 1;  // the lowest protocol versions that have it
  int writer = kListingWriter;
  std::string_view property = {};  // enables it if it is true
};

/// Weir implements these, or refuses a table that makes use of them.
constexpr std::array kFeatures{
    Feature{"appendOnly", 1, 2, "delta.appendOnly"},
    Feature{"invariants", 1, 2},
    Feature{"checkConstraints", 1, 3},
    Feature{"changeDataFeed", 1, 4, "delta.enableChangeDataFeed"},
    Feature{"generatedColumns", 1, 4},
    Feature{"columnMapping", 2, 5},
    Feature{"identityColumns", 1, 6},
    Feature{"allowColumnDefaults"},
    Feature{"checkpointProtection"},
    Feature{"clustering"},
    Feature{"domainMetadata"},
    Feature{"inCommitTimestamp", 1, 7, "delta.enableInCommitTimestamps"},
    Feature{"rowTracking", 1, 7, "delta.enableRowTracking"},
    Feature{"deletionVectors", 3, 7, "delta.enableDeletionVectors"},
    Feature{"timestampNtz", 3},
    Feature{"typeWidening", 3, 7, "delta.enableTypeWidening"},
    Feature{"typeWidening-preview", 3},
    Feature{"v2Checkpoint", 3},
    Feature{"vacuumProtocolCheck", 3},
    Feature{"variantShredding", 3},
    Feature{"variantShredding-preview", 3},
    Feature{"variantType", 3},
    Feature{"variantType-preview", 3},
};

const Feature& known_feature(std::string_view name) {
  const auto found = std::ranges::find(kFeatures, name, &Feature::name);
  if (found == kFeatures.end()) throw PermanentFailure("it uses the table feature " + std::string(name) + ", which is not supported");
  return *found;
}

[[noreturn]] void refuse_use(const std::string& what) { throw PermanentFailure("it uses " + what + ", which is not supported"); }

bool is_one_of(std::string_view text, std::initializer_list<std::string_view> choices) { return std::ranges::count(choices, text) > 0; }

/// Other engines fail on a table that has an invalid value. `value` is in lower case.
void require_valid_property(const std::string& key, const std::string& value) {
  const auto require = [&](bool holds, const std::string& expected) {
    if (!holds) throw PermanentFailure("the table property " + key + " must be " + expected + ", but is '" + value + "'");
  };
  const auto is = [name = key.substr(key.find('.') + 1)](std::initializer_list<std::string_view> names) { return is_one_of(name, names); };
  if (std::ranges::count(kFeatures, std::string_view(key), &Feature::property) > 0 ||
      is({"enableExpiredLogCleanup", "checkpoint.writeStatsAsJson", "checkpoint.writeStatsAsStruct", "randomizeFilePrefixes",
          "autoOptimize.autoCompact", "autoOptimize.optimizeWrite"}))
    return require(is_one_of(value, {"true", "false"}), "'true' or 'false'");
  if (is({"logRetentionDuration", "deletedFileRetentionDuration", "checkpointRetentionDuration", "setTransactionRetentionDuration"}))
    return require(parse_interval_ms(value).has_value(), "an interval such as 'interval 7 days'");
  if (is({"checkpointInterval", "randomPrefixLength"})) return require(number_from<int>(value) > 0, "a positive integer");
  if (is({"dataSkippingNumIndexedCols"})) return require(number_from<int>(value) >= -1, "an integer of at least -1");
  if (is({"columnMapping.mode"})) return require(is_one_of(value, {"none", "name", "id"}), "'none', 'name' or 'id'");
  if (is({"checkpointPolicy"})) return require(is_one_of(value, {"classic", "v2"}), "'classic' or 'v2'");
  if (is({"isolationLevel"}))
    return require(is_one_of(value, {"serializable", "writeserializable"}), "'Serializable' or 'WriteSerializable'");
  if (key.starts_with("delta.feature.")) return require(is_one_of(value, {"supported", "enabled"}), "'supported'");
  if (!is({"dataSkippingStatsColumns", "targetFileSize", "parquet.compression.codec", "minReaderVersion", "minWriterVersion"}))
    throw PermanentFailure("Weir cannot create a table with the property " + key + "; check its spelling, or set it with another engine");
}

}  // namespace

bool supports(const TableState& table, std::string_view feature) {
  const int writer = table.protocol.at("minWriterVersion").get<int>();
  if (writer < kListingWriter) return writer >= known_feature(feature).writer;
  const Json& listed = member(table.protocol, "writerFeatures");
  return std::find(listed.begin(), listed.end(), Json(feature)) != listed.end();
}

bool has_commit_timestamps(const TableState& table) {
  return table.is_enabled("delta.enableInCommitTimestamps") && supports(table, "inCommitTimestamp");
}

void require_readable(const TableState& table) {
  if (table.protocol.at("minReaderVersion").get<std::int64_t>() > kListingReader) refuse_use("the protocol " + table.protocol.dump());
  for (const Json& name : member(table.protocol, "readerFeatures")) known_feature(name.get<std::string>());
  const auto format = table.metadata.at("format").at("provider").get<std::string>();
  if (format != "parquet") refuse_use("the file format " + format);
  visit_fields(schema_json(table), [](const std::string& name, const Json& metadata) {
    for (const Json& change : member(metadata, "delta.typeChanges")) {
      if (!is_widening(change.at("fromType").get<std::string>(), change.at("toType").get<std::string>()))
        refuse_use("the type change " + change.dump() + " on the column '" + name + "'");
    }
  });
}

void require_writable(const TableState& table) {
  require_readable(table);
  if (table.protocol.at("minWriterVersion").get<std::int64_t>() > kListingWriter) refuse_use("the protocol " + table.protocol.dump());
  for (const Json& name : member(table.protocol, "writerFeatures")) known_feature(name.get<std::string>());
  for (const auto& property : table.properties().items()) {
    if (property.key().starts_with("delta.constraints.")) refuse_use(property.key());
  }
  visit_fields(schema_json(table), [](const std::string& name, const Json& metadata) {
    for (const char* rule : {"delta.invariants", "delta.generationExpression"}) {
      if (metadata.contains(rule)) refuse_use(rule + (" on the column '" + name + "'"));
    }
    if (metadata.contains("delta.identity.start") && member(metadata, "delta.identity.allowExplicitInsert") != true)
      refuse_use("GENERATED ALWAYS AS IDENTITY on the column '" + name + "'");
  });
}

void add_feature(TableState& table, std::string_view feature) {
  if (supports(table, feature)) return;
  const int reader = std::max(table.protocol.at("minReaderVersion").get<int>(), known_feature(feature).reader);
  const int writer = std::max(table.protocol.at("minWriterVersion").get<int>(), known_feature(feature).writer);
  Json protocol{{"minReaderVersion", reader}, {"minWriterVersion", writer}};
  for (const Feature& other : kFeatures) {
    if (other.name != feature && !supports(table, other.name)) continue;
    if (writer == kListingWriter) protocol["writerFeatures"].push_back(other.name);
    if (reader == kListingReader && other.reader > 1) protocol["readerFeatures"].push_back(other.name);
  }
  if (reader == kListingReader) protocol.emplace("readerFeatures", Json::array());
  table.protocol = std::move(protocol);
  if (is_one_of(feature, {"rowTracking", "clustering"})) add_feature(table, "domainMetadata");
}

void set_property(TableState& table, const std::string& key, const std::string& value) {
  const std::string word = ascii::lowercase(value);
  if (key.starts_with("delta.")) require_valid_property(key, word);
  if (key.starts_with("delta.feature.")) return add_feature(table, key.substr(key.rfind('.') + 1));
  if (is_one_of(key, {"delta.minReaderVersion", "delta.minWriterVersion"})) return;  // the features determine them
  Json& properties = table.metadata["configuration"];
  const bool is_keyword = key.starts_with("delta.") && !is_one_of(key, {"delta.dataSkippingStatsColumns", "delta.isolationLevel"});
  properties[key] = is_keyword ? word : value;
  for (const Feature& feature : kFeatures) {
    if (is_keyword && feature.property == key && word == "true") add_feature(table, feature.name);
  }
  if (key == "delta.columnMapping.mode" && word != "none") add_feature(table, "columnMapping");
  if (key == "delta.checkpointPolicy" && word == "v2") add_feature(table, "v2Checkpoint");
  if (key == "delta.enableRowTracking" && word == "true") {
    properties["delta.rowTracking.materializedRowIdColumnName"] = "_row-id-col-" + random_uuid();
    properties["delta.rowTracking.materializedRowCommitVersionColumnName"] = "_row-commit-version-col-" + random_uuid();
  }
}

}  // namespace weir::lake::delta
