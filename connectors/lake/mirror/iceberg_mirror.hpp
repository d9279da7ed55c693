// Mirrors a whole database into a namespace of an Iceberg catalog, exactly once:
//
//   changes.sink("lake", IcebergMirror{.catalog = {.values = {{"uri", "http://catalog:8181"}}}, .database = "shop"});
//
// Guarantees and limits: deploy/manual/connectors/mirror.md.
#pragma once

#include <weir/connectors/mirror_writer.hpp>
#include <weir/connectors/source_options.hpp>
#include <weir/lake/compactor.hpp>

namespace weir {

struct IcebergMirror {
  static constexpr bool may_refuse = true;

  LakeProperties catalog;
  std::string database;
  MirrorPolicy policy = {};
  lake::Properties table_properties = {};  // of new tables
  std::optional<lake::CompactionOptions> compaction = {};

  static std::string commit_group() { return {}; }
  databases::MirrorWriterPtr writer() const;
  /// For the source, so that it can verify the target.
  MirrorSourceOptions source_options() const;
  template <std::same_as<DatabaseChange> T>
  std::unique_ptr<SinkWriter<T>> make() const {
    return writer();
  }
};

}  // namespace weir
