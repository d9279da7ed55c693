// What the implementations of iceberg_catalog.hpp share.
#pragma once

#include <weir/lake/iceberg_catalog.hpp>

namespace weir::lake {

inline constexpr const char* kTableReplaced = "it was removed or replaced while the job ran";
inline constexpr const char* kHadoopCannotRename = "a Hadoop catalog cannot rename tables; copy the table with CREATE TABLE ... AS SELECT";
inline constexpr const char* kHadoopHasNoProperties = "a database of a Hadoop catalog cannot have properties or a comment";
inline constexpr const char* kDeletesOldMetadata = "write.metadata.delete-after-commit.enabled";
inline constexpr int kMaxMetadataDepth = 400;  // of JSON; a nested struct takes three levels

/// Returns null for a text that is not a JSON object, or that is nested too deeply for recursive functions.
Json parse_catalog_json(const std::string& text);
/// Empty if the member is missing or not a string.
std::string text_member(const Json& object, std::string_view key);
/// The members of an object that are strings.
Properties text_members(const Json& object);
std::vector<std::string> namespace_levels(const std::string& name);

/// These two do for a Hadoop catalog what the server of a REST catalog does. `file` has the current metadata, relative to the table.
MetadataFile first_metadata(const Json& request, const std::string& location);
MetadataFile updated_metadata(MetadataFile metadata, const Json& updates, const std::string& file);

std::unique_ptr<IcebergCatalog> rest_catalog(const LakeProperties& properties, const StopSignal& stop);

}  // namespace weir::lake
