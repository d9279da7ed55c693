// Writes part files to an object store, from all tasks side by side. S3Files and HdfsFiles are this description.
//
//   name := directory "/" (partition "/")? prefix "-" time "-" random "." format (".gz" | ".zst")?
//
// The time is when the part was begun, in UTC. What is no name in a partition is escaped: partition_name.hpp.
//
// Guarantee: exactly once. A part goes up in pieces that no reader sees. A checkpoint has the receipts of these pieces and the rows that
// are in no piece yet. A part is closed when it is large or old enough, with a savepoint, and when the job ends; it appears when the
// checkpoint that covers its last row is complete. A restore closes every part where the checkpoint has it, and completes those whose
// upload is still there. Without checkpoints parts appear when the job has ended.
//
// No name is used twice and nothing is ever removed, so a job that starts over adds its parts to those of earlier runs.
#pragma once

#include <map>

#include <weir/connectors/file_sink.hpp>
#include <weir/connectors/message_format.hpp>
#include <weir/objects/object_uploader.hpp>

namespace weir {

/// The options of an ObjectSink, which explains them.
struct ObjectWriting {
  ObjectServer server;
  std::string directory;
  std::string prefix;
  MessageFormat format;
  std::uint64_t roll_bytes = 0;
  Duration roll_after{0};
  Compression compression = Compression::None;
  std::string extension = {};  // in place of the format's
  MissingFiles missing_files = MissingFiles::Auto;
};

/// The open parts of one task, whatever its records are. Lives in the task's thread.
class ObjectParts {
 public:
  ObjectParts(ObjectWriting writing, const ValueType& record);
  ~ObjectParts();

  /// Replaces the format's header. Call it before the first write().
  void set_header(std::string header) { header_ = std::move(header); }
  void check_store() const { writing_.server.check(writing_.directory); }
  void open(OperatorContext& context);
  void write(const std::string& partition, const void* record);
  /// In place of write(): a part of exactly these bytes.
  void write_whole(const std::string& partition, std::string_view bytes);
  bool accepts() const { return uploader_->has_room(); }
  void on_processing_time(ProcessingTime now);
  void before_snapshot(CheckpointId checkpoint);
  void on_complete(CheckpointId checkpoint);
  bool has_published(CheckpointId checkpoint) const { return uploader_->has_published(checkpoint); }
  void close_all();
  /// Returns the folder of a partition, relative to the sink's directory.
  std::string folder_of(const std::string& partition) const;

 private:
  struct OpenPart {
    ObjectUploader::Part* part;
    ProcessingTime since;
    std::string rest;               // the rows that are in no piece yet
    std::uint64_t piece_bytes = 0;  // of those that are
    std::string uncompressed = {};  // rows that wait until they are enough for a member
  };
  using OpenParts = std::map<std::string, OpenPart>;  // by partition

  OpenParts::iterator open_part(const std::string& partition);
  /// Compresses the rows that wait for that, and passes on whole pieces.
  void pack(OpenPart& part);
  OpenParts::iterator close(OpenParts::iterator part);

  ObjectWriting writing_;
  MessageEncoder encoder_;
  std::string header_;
  OperatorContext* context_ = nullptr;
  std::vector<StoredObject>* stored_ = nullptr;
  OpenParts open_;
  std::size_t rest_bytes_ = 0;  // of all open parts
  std::unique_ptr<ObjectUploader> uploader_;
};

namespace detail {

template <class T, BucketFunction<T> Partition>
class ObjectWriter final : public SinkWriter<T> {
 public:
  ObjectWriter(ObjectWriting writing, Partition partition)
      : parts_(std::move(writing), value_type<T>()), partition_(std::move(partition)) {}

  void check_start(const StartCheck& /*check*/) override { parts_.check_store(); }
  void open(OperatorContext& context) override { parts_.open(context); }
  void write(Batch<T>& batch) override {
    for (std::size_t i = 0; i < batch.records.size(); ++i) {
      const T& record = batch.records[i];
      if constexpr (std::is_invocable_v<const Partition&, const T&>) parts_.write(std::invoke(partition_, record), &record);
      else parts_.write(partition_(record, batch.times[i]), &record);
    }
  }
  bool accepts() const override { return parts_.accepts(); }
  void on_processing_time(ProcessingTime now) override { parts_.on_processing_time(now); }
  void before_snapshot(CheckpointId checkpoint) override { parts_.before_snapshot(checkpoint); }
  void on_complete(CheckpointId checkpoint) override { parts_.on_complete(checkpoint); }
  void finish() override { parts_.close_all(); }

 private:
  ObjectParts parts_;
  const Partition partition_;
};

}  // namespace detail

template <class Server, class Partition = OneBucket>
struct ObjectSink {
  static constexpr bool may_refuse = true;

  Server server = {};
  std::string directory = {};
  std::optional<RowFormat> format = {};  // empty: text for std::string, otherwise JSON
  std::string prefix = "part";
  std::uint64_t roll_bytes = 128 << 20;  // 1 GiB at the most
  Duration roll_after{60'000};           // since the part was begun
  TimeStyle times = TimeStyle::Iso;
  Partition partition = {};
  Compression compression = Compression::None;  // `roll_bytes` then counts compressed bytes
  Notation notation = {};                       // names of fields, formats and zones of times; see connectors/notation.hpp

  MissingFiles missing_files = MissingFiles::Auto;

  /// `partition_of(record)` or `partition_of(record, event_time)` names the folder below `directory`: "day=2015-07-15".
  template <class Function>
  ObjectSink<Server, Function> partitioned_by(Function partition_of) const {
    return {server,      directory, format,       prefix, roll_bytes, roll_after, times, std::move(partition_of),
            compression, notation,  missing_files};
  }

  template <class T>
  std::unique_ptr<SinkWriter<T>> make() const {
    const MessageFormat rows{.format = format.value_or(kUsualFormat<T>), .times = times, .notation = notation};
    return std::make_unique<detail::ObjectWriter<T, Partition>>(
        ObjectWriting{object_server(server), directory, prefix, rows, roll_bytes, roll_after, compression, {}, missing_files}, partition);
  }
};

}  // namespace weir
