// All that a pipeline needs to read (lake_rows.hpp) and write Delta Lake and Apache Iceberg tables, exactly once:
//
//   trips.sink("lake", DeltaTable{.path = "trips", .partitioned_by = {"city"}});
//   totals.sink("totals", IcebergTable{.path = "totals", .primary_key = {"city"}});
//
// A missing table is created with the record's fields. Guarantees and limits: deploy/manual/connectors/lake.md.
#pragma once

#include <weir/connectors/keyed_records.hpp>
#include <weir/lake/iceberg_mirror.hpp>
#include <weir/lake/lake_rows.hpp>
#include <weir/lake/partitioning.hpp>
#include <weir/lake/table_sink.hpp>
#include <weir/parquet/parquet.hpp>

namespace weir {

template <class T>
struct Change;

namespace detail {

template <class T>
lake::TableSink lake_sink_of_rows(lake::SinkOptions options) {
  options.schema = parquet_schema(value_type<T>());
  return {options, [schema = options.schema](const AnyBatch& batch) {
            return lake::SignedRows{parquet_rows(static_cast<const Batch<T>&>(batch), schema)};
          }};
}

template <class T>
lake::TableSink lake_sink(const lake::SinkOptions& options, std::type_identity<T> /*record*/) {
  return lake_sink_of_rows<T>(options);
}

template <class T>
lake::TableSink lake_sink(lake::SinkOptions options, std::type_identity<Change<T>> /*record*/) {
  if (!options.upserts) return lake_sink_of_rows<Change<T>>(options);
  options.schema = parquet_schema(value_type<T>());
  return {options, [schema = options.schema](const AnyBatch& batch) {
            lake::SignedRows changes{ParquetColumn(schema)};
            for (const Change<T>& change : static_cast<const Batch<Change<T>>&>(batch).records) {
              add_value(changes.rows, schema, value_type<T>(), &change.row());
              changes.signs.push_back(change.after ? 1 : -1);
            }
            return changes;
          }};
}

template <class T>
class LakeSinkWriter final : public SinkWriter<T> {
 public:
  explicit LakeSinkWriter(const lake::TableSink& sink) : writer_(lake::self_committing_writer(sink)) {}

  void check_start(const StartCheck& check) override { writer_->check_start(check); }
  void open(OperatorContext& context) override { writer_->open(context); }
  void write(Batch<T>& batch) override { writer_->process(batch.type().copy(batch), 0); }
  bool accepts() const override { return writer_->accepts(0); }
  void before_snapshot(CheckpointId checkpoint) override { writer_->before_snapshot(checkpoint); }
  void on_complete(CheckpointId checkpoint) override { writer_->on_complete(checkpoint); }

 private:
  const std::unique_ptr<Operator> writer_;
};

}  // namespace detail

template <LakeFormat Format>
struct LakeTable {
  static constexpr bool may_refuse = true;

  std::optional<ObjectServer> server = {};  // object_server() of an S3Server; empty: on this machine
  std::string path = {};
  std::vector<std::string> partitioned_by = {};  // fields of the record; for Iceberg also transforms, such as "days(at)"
  /// While this field or the next has its default, the table's properties take precedence.
  ParquetCompression compression = ParquetCompression::Snappy;
  std::uint64_t roll_bytes = 128 << 20;  // a file also ends at every checkpoint
  /// Instead of `server` and `path`, for example the iceberg_address() of a table in a REST catalog.
  std::optional<LakeAddress> address = {};
  /// Iceberg only. A record replaces the row with the same key, and a Change<T> inserts, updates or deletes a row of T.
  std::vector<std::string> primary_key = {};
  lake::Properties properties = {};  // of a new table; for an existing table, they override its properties in this job
  bool evolves_schema = false;       // adds the fields that the table lacks, and widens its columns
  std::optional<lake::CompactionOptions> compaction = {};
  SinkChanges changes = SinkChanges::Net;  // of a stream of Change<T>

  template <class T>
  OperatorFactory make_with_committer() const {
    return lake::table_sink_factory(detail::lake_sink(options(), std::type_identity<T>()));
  }

  template <class T>
  void complete_graph(JobGraph& graph, NodeId sink, std::type_identity<Change<T>> /*record*/) const {
    make_keyed_sink(graph, sink, change_type<T>(), {primary_key, changes});
  }

  /// For a sink that wraps this one. Each of its tasks commits separately.
  template <class T>
  std::unique_ptr<SinkWriter<T>> make() const {
    if (!primary_key.empty()) throw PermanentFailure("upserts need one committer, so their sink cannot be wrapped by another sink");
    return std::make_unique<detail::LakeSinkWriter<T>>(detail::lake_sink(options(), std::type_identity<T>()));
  }

 private:
  lake::SinkOptions options() const {
    if (!address && !server && path.empty()) throw PermanentFailure("a table without a server or an address needs the path of a folder");
    lake::SinkOptions made{.format = Format,
                           .address = address.value_or(LakeAddress{path, server}),
                           .primary_key = primary_key,
                           .upserts = !primary_key.empty(),
                           .properties = properties,
                           .evolves_schema = evolves_schema,
                           .compaction = compaction};
    for (const std::string& fields : partitioned_by)
      std::ranges::move(lake::parse_partitioning(fields), std::back_inserter(made.partitioning));
    if (compression != LakeTable().compression)
      made.overrides["write.parquet.compression-codec"] = lake::kCodecNames.at(static_cast<std::size_t>(compression));
    if (roll_bytes != LakeTable().roll_bytes) made.set_target_bytes(roll_bytes);
    return made;
  }
};

using DeltaTable = LakeTable<LakeFormat::Delta>;
using IcebergTable = LakeTable<LakeFormat::Iceberg>;

}  // namespace weir
