// A REST catalog lets one table be registered under several names, which then share their files. Nothing in the metadata reveals that, so
// the catalog is searched for the table's UUID before any file is deleted. Calls throw as those of a catalog do.
#pragma once

#include <weir/lake/iceberg_catalog.hpp>
#include <weir/lake/rest_client.hpp>

namespace weir::lake {

/// Reuses the client's last search if that began at `since_ms` or later, or if searches would take more than 0.2 % of the time.
FileSharing find_other_registration(const std::shared_ptr<RestClient>& client, const LakeTableName& name, const std::string& uuid,
                                    std::int64_t since_ms);

/// Returns why the files of a table must outlive its name, or an empty string.
std::string obstacle_to_purge(const std::shared_ptr<RestClient>& client, const LakeTableName& name);

/// Whether a metadata file is named as a Hadoop catalog names them.
bool is_hadoop_version(const std::string& url);

}  // namespace weir::lake
