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
// A row that the server refuses fails the job, is skipped or goes to a stream, as `errors` says: refused_rows.hpp.
//
// Memory: with `buffer_bytes` of rows the sink takes no more until the server has taken some. If all of them still wait for their
// checkpoint it takes a batch now and then, since the barrier may be behind those batches.
//
// A sink in a commit group (GraphNode::commit_group) holds its rows until a consistent checkpoint is complete; see outbox.hpp.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include <weir/connectors/refusals.hpp>
#include <weir/connectors/refused_rows.hpp>
#include <weir/dataflow/checkpoint_demand.hpp>
#include <weir/dataflow/sink_writer.hpp>

namespace weir {

inline constexpr std::size_t kStagedBytes = 64 << 20;  // per task: what a fast server takes in a second or two

enum class Publishing : std::uint8_t {
  AfterCheckpoint,
  AtOnce,  // at least once: checkpoints keep what is not yet published, and a restart publishes later rows again
};

struct StagingOptions {
  /// Appends one record to `rows`, on the task's thread. Savepoints hold these bytes, so later releases must be able to publish them.
  /// A PermanentFailure refuses the record.
  std::function<void(std::string& rows, const void* record)> encode;
  ConnectPublisher connect;
  std::size_t buffer_bytes = kStagedBytes;
  std::size_t parcel_bytes = 4 << 20;     // about the most for one transaction, so that a slow server finishes it before any timeout
  std::function<bool()> can_encode = {};  // where encode() needs something that connect() fetches; records wait for it

  BadRowOptions errors = {};
  std::string place = {};             // what messages call the table or topic; empty: the sink has no option for `errors`
  const ValueType* record = nullptr;  // to show a record that encode() refuses
  DescribeRow describe = {};
  /// Finds what is wrong with a row that was just encoded, before a checkpoint has it.
  std::function<std::optional<RowFault>(std::string_view row)> check = {};
  /// Is stored with the rows, so that other code can still read them: the names of their columns, for instance.
  std::string layout = {};
  /// In place of encode(), for a sink that writes event times.
  std::function<void(std::string& rows, const void* record, EventTime time)> encode_timed = {};
  Publishing publishing = Publishing::AfterCheckpoint;
  CheckTarget check_start = {};
  SinkCommits commits = SinkCommits::Prompt;  // Batched for a target in which frequent commits leave small files
  /// With BadRows::Collect, it takes the place of the stream. It is called on the task's thread, and may add records. It gets the
  /// refusals of a restored checkpoint before any further rows are published.
  std::function<void(const RefusedRow&)> take_refusal = {};
};

/// A StagedWriter without its record type. Lives in the task's thread.
class StagedSink {
 public:
  explicit StagedSink(StagingOptions options);
  ~StagedSink();
  StagedSink(const StagedSink&) = delete;
  StagedSink& operator=(const StagedSink&) = delete;

  void check_start(const StartCheck& check) const;
  void open(OperatorContext& context);
  void add(const void* record, EventTime time = EventTime::min());
  /// Returns why the record is refused, whatever StagingOptions::errors says.
  std::optional<RefusedRow> try_add(const void* record, EventTime time = EventTime::min());
  /// `take` sees each encoded row that is not refused. If it returns true, the row is not staged.
  void divert(std::function<bool(std::string_view row)> take) { divert_ = std::move(take); }
  /// Stages a row that was diverted, or that the server has refused.
  void add_encoded(std::string_view row);
  /// The end of the rows that are staged now, including the restored ones.
  std::uint64_t position();
  /// Whether all rows up to a position are published, or have been passed to StagingOptions::take_refusal.
  bool is_settled(std::uint64_t position) const;
  void end_batch();
  bool accepts() const;
  void on_processing_time(ProcessingTime now);
  void before_snapshot(CheckpointId checkpoint);
  void on_complete(CheckpointId checkpoint);
  void finish();
  bool drained() const;

 private:
  struct Opened;

  std::optional<RefusedRow> stage(const void* record, EventTime time);
  void cut_full_piece();
  void hear_refusals();
  void ask_for_checkpoint();
  void cut_piece();
  void hand_over_pieces(CheckpointId checkpoint);
  void hand_over(CheckpointId checkpoint);

  StagingOptions options_;
  std::function<bool(std::string_view row)> divert_;
  OperatorContext* context_ = nullptr;
  std::unique_ptr<Opened> opened_;
  std::string rows_;                 // of the piece that is being filled
  std::vector<std::string> pieces_;  // filled since the last snapshot
  std::size_t pieces_bytes_ = 0;
  ProcessingTime next_batch_;  // when a full sink takes a batch again
  std::size_t slowed_batches_ = 0;
  CheckpointId newest_ = 0;  // that was taken or restored
  bool stopping_ = false;    // the job ends with that checkpoint
  bool finished_ = false;
};

template <class T>
class StagedWriter final : public SinkWriter<T> {
 public:
  explicit StagedWriter(StagingOptions options) : sink_(std::move(options)) {}

  void check_start(const StartCheck& check) override { sink_.check_start(check); }
  void open(OperatorContext& context) override { sink_.open(context); }
  void write(Batch<T>& batch) override {
    for (std::size_t i = 0; const T& record : batch.records) sink_.add(&record, batch.times[i++]);
    sink_.end_batch();
  }
  bool accepts() const override { return sink_.accepts(); }
  void on_processing_time(ProcessingTime now) override { sink_.on_processing_time(now); }
  void before_snapshot(CheckpointId checkpoint) override { sink_.before_snapshot(checkpoint); }
  void on_complete(CheckpointId checkpoint) override { sink_.on_complete(checkpoint); }
  void finish() override { sink_.finish(); }
  bool drained() const override { return sink_.drained(); }

 private:
  StagedSink sink_;
};

}  // namespace weir
