// The sink that mirrors a stream of database changes into a SQL database. It stages the changes as they come, and applies the policy only
// when it publishes them, so a changed policy also holds for the changes in a checkpoint.
#pragma once

#include <weir/connectors/mirror_writer.hpp>
#include <weir/connectors/target_database.hpp>

namespace weir::databases {

/// Creates the database and the mirror's own tables if they are missing.
using ConnectTarget = std::function<std::unique_ptr<TargetDatabase>(const PublisherContext&)>;

MirrorWriterPtr make_database_mirror(const ConnectTarget& connect, const MirrorPolicy& policy, std::size_t buffer_bytes,
                                     const CheckTarget& check = {});

}  // namespace weir::databases
