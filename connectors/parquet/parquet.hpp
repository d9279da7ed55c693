// All that a pipeline needs to read and write Parquet, exactly once:
//
//   pipeline.source("trips", Parquet<Trip>{.path = "trips"})
//       .sink("copy", ParquetFiles{.directory = "copy"}.partitioned_by([](const Trip& trip) { return "city=" + partition_name(trip.city); }));
//
// Only the columns that the record has are read. Types, guarantees and limits: deploy/manual/connectors/parquet.md.
#pragma once

#include <weir/parquet/record_columns.hpp>
#include <weir/parquet/sink_parts.hpp>
#include <weir/parquet/split_rows.hpp>

namespace weir {
namespace detail {

template <class T, class Place>
class TypedParquet final : public ParquetSource<Source<T>, Place> {
 public:
  explicit TypedParquet(typename Place::Options options)
      : ParquetSource<Source<T>, Place>(std::move(options), parquet_schema(value_type<T>())) {}

  std::unique_ptr<SplitReader<T>> open(const std::string& split, const SplitPosition& from, OperatorContext& context) override {
    return std::make_unique<TypedReader<T>>(parquet_records(this->open_split(split, from, context)));
  }
};

template <class T>
ParquetColumn parquet_rows(const Batch<T>& batch, const ParquetField& schema) {
  ParquetColumn rows(schema);
  for (const T& record : batch.records) add_value(rows, schema, value_type<T>(), &record);
  return rows;
}

template <class T, class Sink, BucketFunction<T> Partition>
std::unique_ptr<SinkWriter<T>> parquet_sink(const Sink& sink, const Partition& partition) {
  const auto write = [partition](const Batch<T>& batch, ParquetParts& parts) {
    parts.write(parquet_rows(batch, parts.schema()), [&](std::size_t row) -> std::optional<std::string> {
      if constexpr (std::is_same_v<Partition, OneBucket>) return std::nullopt;
      else if constexpr (std::is_invocable_v<const Partition&, const T&>) return std::invoke(partition, batch.records[row]);
      else return partition(batch.records[row], batch.times[row]);
    });
  };
  return std::make_unique<ParquetSinkWriter<T>>(ParquetParts::Options{parquet_schema(value_type<T>()), sink.encoding, sink.roll_bytes},
                                                sink.store(), write);
}

template <class Sink, class Partition>
struct PartitionedParquet : Sink {
  Partition partition;

  template <class T>
  std::unique_ptr<SinkWriter<T>> make() const {
    return parquet_sink<T>(*this, partition);
  }
};

}  // namespace detail

template <class T>
struct Parquet {
  using Record = T;
  static constexpr bool has_event_time = false;

  std::string path;  // a file, a folder or a pattern
  Follow follow = Follow::No;
  Duration look_every{1000};               // for new files, when they are followed
  std::size_t side_by_side = kSideBySide;  // files of a task that are read at a time

  std::vector<std::string> reads() const { return {path}; }
  std::unique_ptr<Source<T>> make() const {
    const auto every = follow == Follow::NewFiles ? std::optional(look_every) : std::nullopt;
    return std::make_unique<detail::TypedParquet<T, LocalParquet>>(LocalParquet::Options{path, every, side_by_side});
  }
};

/// The options are those of an ObjectSource.
template <class T>
struct ParquetObjects {
  using Record = T;
  static constexpr bool has_event_time = false;
  static constexpr bool rereadable = true;

  ObjectServer server;  // object_server() of an S3Server or an HdfsServer
  std::string path = {};
  std::string names = "*";
  Follow follow = Follow::No;
  Duration look_every{10'000};
  std::size_t side_by_side = 4;

  std::unique_ptr<Source<T>> make() const {
    const auto every = follow == Follow::NewFiles ? std::optional(look_every) : std::nullopt;
    return std::make_unique<detail::TypedParquet<T, StoredParquet>>(ObjectReading{
        .server = server, .path = path, .names = names, .format = {}, .look_every = every, .errors = {}, .side_by_side = side_by_side});
  }
};

/// As Files: a job that starts over replaces the parts of the same prefix.
struct ParquetFiles {
  std::filesystem::path directory;
  std::string prefix = "part";
  ParquetEncoding encoding = {};
  std::uint64_t roll_bytes = 128 << 20;  // a part also ends at every checkpoint

  /// `partition_of(record)` or `partition_of(record, event_time)` names the folder below `directory`.
  template <class Function>
  detail::PartitionedParquet<ParquetFiles, Function> partitioned_by(Function partition_of) const {
    return {*this, std::move(partition_of)};
  }

  WrittenFiles writes() const { return {WrittenFiles::Kind::Parts, directory / prefix}; }
  std::unique_ptr<PartStore> store() const { return local_part_store(directory, prefix); }
  template <class T>
  std::unique_ptr<SinkWriter<T>> make() const {
    return detail::parquet_sink<T>(*this, OneBucket());
  }
};

/// As an ObjectSink: a job that starts over adds its parts to those of earlier runs.
struct ParquetObjectFiles {
  static constexpr bool may_refuse = true;

  ObjectServer server;  // object_server() of an S3Server or an HdfsServer
  std::string directory = {};
  std::string prefix = "part";
  ParquetEncoding encoding = {};
  std::uint64_t roll_bytes = 128 << 20;
  MissingFiles missing_files = MissingFiles::Auto;

  template <class Function>
  detail::PartitionedParquet<ParquetObjectFiles, Function> partitioned_by(Function partition_of) const {
    return {*this, std::move(partition_of)};
  }

  std::unique_ptr<PartStore> store() const { return object_part_store(server, directory, prefix, missing_files); }
  template <class T>
  std::unique_ptr<SinkWriter<T>> make() const {
    return detail::parquet_sink<T>(*this, OneBucket());
  }
};

}  // namespace weir
