// The metadata file of an Iceberg table. Its two arrays that grow with every commit stay text, and only the rest becomes a JSON tree.
#pragma once

#include <weir/lake/snapshot_list_library.hpp>

namespace weir::lake {

/// A value.
struct MetadataFile {
  Json fields;  // without the two arrays
  iceberg::SnapshotList snapshots = {};
  iceberg::SnapshotList snapshot_log = {};

  bool operator==(const MetadataFile&) const = default;
};

/// `fields` is null if the text is invalid. The snapshots of `known`, an earlier version or null, are not parsed again. If the metadata is
/// the member `envelope` of a response, `fields` is the whole response.
MetadataFile parse_metadata_file(std::string_view text, const MetadataFile* known, std::string_view envelope = {});

/// Serializes successive versions of a table into one buffer. The snapshots come first, so they stay in place until some expire.
class MetadataSerializer {
 public:
  /// The result is valid until the next call.
  std::string_view text_of(const MetadataFile& file);

 private:
  static constexpr std::string_view kOpening = R"({"snapshots":[)";

  std::string text_{kOpening};
  iceberg::SnapshotList snapshots_;  // those in the text
};

}  // namespace weir::lake
