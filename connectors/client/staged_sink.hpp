// A sink to a server must show each row once, however long the job or the server is down. This one keeps encoded rows in its state and has
// a thread publish them when their checkpoint is complete; publisher.hpp says why that happens once. A connector supplies two functions:
//
//   static constexpr bool may_refuse = true;
//   template <class T>
//   std::unique_ptr<SinkWriter<T>> make() const { return std::make_unique<StagedWriter<T>>(StagingOptions{.encode = …, .connect = …}); }
//
// A job does not end, and a savepoint is not written, before its rows are published. Without checkpoints rows are published as they come,
// and again if the job restarts.
//
// Memory: with `buffer_bytes` of rows the sink takes no more until the server has taken some. If all of them still wait for their
// checkpoint it takes a batch now and then, since the barrier may be behind those batches.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include <weir/connectors/publisher.hpp>
#include <weir/dataflow/sink_writer.hpp>

namespace weir {

inline constexpr std::size_t kStagedBytes = 64 << 20;  // per task: what a fast server takes in a second or two

struct StagingOptions {
  /// Appends one record to `rows`, on the task's thread. Savepoints hold these bytes, so later releases must be able to publish them.
  std::function<void(std::string& rows, const void* record)> encode;
  ConnectPublisher connect;
  std::size_t buffer_bytes = kStagedBytes;
  std::size_t parcel_bytes = 4 << 20;     // about the most for one transaction, so that a slow server finishes it before any timeout
  std::function<bool()> can_encode = {};  // where encode() needs something that connect() fetches; records wait for it
};

/// A StagedWriter without its record type. Lives in the task's thread.
class StagedSink {
 public:
  explicit StagedSink(StagingOptions options);
  ~StagedSink();
  StagedSink(const StagedSink&) = delete;
  StagedSink& operator=(const StagedSink&) = delete;

  void open(OperatorContext& context);
  void add(const void* record);
  void end_batch();
  bool accepts() const;
  void on_processing_time(ProcessingTime now);
  void before_snapshot(CheckpointId checkpoint);
  void on_complete(CheckpointId checkpoint);

 private:
  struct Opened;

  void cut_piece();
  void hand_over(CheckpointId checkpoint);

  StagingOptions options_;
  OperatorContext* context_ = nullptr;
  std::unique_ptr<Opened> opened_;
  std::string rows_;                 // of the piece that is being filled
  std::vector<std::string> pieces_;  // filled since the last snapshot
  std::size_t pieces_bytes_ = 0;
  ProcessingTime next_batch_;  // when a full sink takes a batch again
  std::size_t slowed_batches_ = 0;
};

template <class T>
class StagedWriter final : public SinkWriter<T> {
 public:
  explicit StagedWriter(StagingOptions options) : sink_(std::move(options)) {}

  void open(OperatorContext& context) override { sink_.open(context); }
  void write(Batch<T>& batch) override {
    for (const T& record : batch.records) sink_.add(&record);
    sink_.end_batch();
  }
  bool accepts() const override { return sink_.accepts(); }
  void on_processing_time(ProcessingTime now) override { sink_.on_processing_time(now); }
  void before_snapshot(CheckpointId checkpoint) override { sink_.before_snapshot(checkpoint); }
  void on_complete(CheckpointId checkpoint) override { sink_.on_complete(checkpoint); }

 private:
  StagedSink sink_;
};

}  // namespace weir
