// A Parquet file cannot be cut back to a checkpoint, since its footer comes last. So a sink builds each part in memory, closes all of them
// at every checkpoint, and hands whole files to a store, which publishes them when that checkpoint is complete. One task, one thread.
#pragma once

#include <map>

#include <weir/connectors/part_files.hpp>
#include <weir/objects/object_sink.hpp>
#include <weir/parquet/parquet_writer.hpp>

namespace weir {

/// Publishes whole files exactly once. Its other functions are called as those of a SinkWriter are.
class PartStore {
 public:
  virtual ~PartStore() = default;
  /// For SinkWriter::check_start().
  virtual void check_store() const {}
  /// Returns the schema to write with: the given one, to which a table may add field ids and constraints.
  virtual ParquetField open(OperatorContext& context, ParquetField schema) = 0;
  virtual void add(const std::string& partition, const EncodedParquet& file) = 0;
  virtual void before_snapshot(CheckpointId checkpoint) = 0;
  virtual void on_complete(CheckpointId checkpoint) = 0;
  virtual void on_processing_time(ProcessingTime /*now*/) {}
  virtual void finish() {}
  virtual bool accepts() const { return true; }
};

/// Stores files locally. `Parts` is PartFiles, or a class with the same functions.
template <class Parts>
class LocalPartStore final : public PartStore {
 public:
  explicit LocalPartStore(const auto& options) : parts_(options) {}
  ParquetField open(OperatorContext& context, ParquetField schema) override {
    parts_.open(context);
    return schema;
  }
  void add(const std::string& partition, const EncodedParquet& file) override { parts_.write(partition, file.bytes); }
  void before_snapshot(CheckpointId checkpoint) override { parts_.before_snapshot(checkpoint); }
  void on_complete(CheckpointId checkpoint) override { parts_.on_complete(checkpoint); }
  void finish() override { parts_.finish(); }

 private:
  Parts parts_;
};

std::unique_ptr<PartStore> local_part_store(const std::filesystem::path& directory, const std::string& prefix);
std::unique_ptr<PartStore> object_part_store(const ObjectServer& server, const std::string& directory, const std::string& prefix,
                                             MissingFiles missing_files = MissingFiles::Auto);

class ParquetParts {
 public:
  struct Options {
    ParquetField schema;
    ParquetEncoding encoding;
    std::uint64_t roll_bytes = 0;
  };
  /// Called for each row in order. An empty result means the previous row's partition, or no partition for the first row.
  using PartitionOf = std::function<std::optional<std::string>(std::size_t row)>;

  ParquetParts(Options options, std::unique_ptr<PartStore> store);

  PartStore& store() const { return *store_; }
  const ParquetField& schema() const { return options_.schema; }
  void check_store() const { store_->check_store(); }
  void open(OperatorContext& context) { options_.schema = store_->open(context, options_.schema); }
  void write(const ParquetColumn& rows, const PartitionOf& partition_of);
  void close_all();

 private:
  using OpenParts = std::map<std::string, ParquetWriter>;  // by partition

  void close(OpenParts::iterator part);

  Options options_;
  const std::unique_ptr<PartStore> store_;
  OpenParts open_;
  std::uint64_t held_bytes_ = 0;
};

/// A sink of Parquet files, whose function turns a batch into columns and writes them.
template <class T>
class ParquetSinkWriter final : public SinkWriter<T> {
 public:
  using Write = std::function<void(const Batch<T>& batch, ParquetParts& parts)>;

  ParquetSinkWriter(ParquetParts::Options options, std::unique_ptr<PartStore> store, Write write)
      : parts_(std::move(options), std::move(store)), write_(std::move(write)) {}

  void check_start(const StartCheck& /*check*/) override { parts_.check_store(); }
  void open(OperatorContext& context) override { parts_.open(context); }
  void write(Batch<T>& batch) override { write_(batch, parts_); }
  bool accepts() const override { return parts_.store().accepts(); }
  void on_processing_time(ProcessingTime now) override { parts_.store().on_processing_time(now); }
  void before_snapshot(CheckpointId checkpoint) override {
    parts_.close_all();
    parts_.store().before_snapshot(checkpoint);
  }
  void on_complete(CheckpointId checkpoint) override { parts_.store().on_complete(checkpoint); }
  void finish() override {
    parts_.close_all();
    parts_.store().finish();
  }

 private:
  ParquetParts parts_;
  const Write write_;
};

}  // namespace weir
