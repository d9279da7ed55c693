// All that a pipeline needs to append to Delta Lake and Apache Iceberg tables, exactly once:
//
//   trips.sink("lake", DeltaTable{.path = "trips", .partitioned_by = {"city"}});
//
// A missing table is created with the record's fields. Guarantees and limits: deploy/manual/connectors/lake.md.
#pragma once

#include <weir/lake/table_sink.hpp>
#include <weir/parquet/parquet.hpp>

namespace weir {

template <LakeFormat Format>
struct LakeTable {
  static constexpr bool may_refuse = true;

  std::optional<ObjectServer> server = {};  // object_server() of an S3Server; empty: on this machine
  std::string path;
  std::vector<std::string> partitioned_by = {};  // fields of the record
  ParquetCompression compression = ParquetCompression::Snappy;
  std::uint64_t roll_bytes = 128 << 20;  // a file also ends at every checkpoint

  template <class T>
  std::unique_ptr<SinkWriter<T>> make() const {
    const LakeWriting writing{Format, path, server, partitioned_by};
    const auto write = [writing](const Batch<T>& batch, ParquetParts& parts) {
      write_table_rows(detail::parquet_rows(batch, parts.schema()), writing, parts);
    };
    return std::make_unique<ParquetSinkWriter<T>>(ParquetParts::Options{parquet_schema(value_type<T>()), {compression}, roll_bytes},
                                                  table_part_store(writing), write);
  }
};

using DeltaTable = LakeTable<LakeFormat::Delta>;
using IcebergTable = LakeTable<LakeFormat::Iceberg>;

}  // namespace weir
