// How does a function with state and timers behave when records, event time and the clock move in just this order? A Harness runs a
// pipeline in the test's own thread, one step at a time: every call returns when all that it caused has happened.
//
//   weir::Harness job;
//   const auto payments = job.input<Payment>();
//   const auto checked = payments.key_by(&Payment::card).process("fraud", Fraud{});
//   const auto passed = job.output(checked);
//   const auto alerts = job.output(checked.side(&Fraud::suspicious));
//
//   payments.push({"card", 20}, weir::EventTime{1000});
//   job.advance_watermark(weir::EventTime{5000});       // fires timers of event time, and windows
//   job.advance_clock(10s);                             // fires timers of processing time; nothing else moves the clock
//   alerts.take();                                      // what came out since the last take
//
//   const auto saved = job.snapshot();
//   job.restore(saved, 4);                              // goes on from there in four tasks, or in another Harness
//
// The tasks are the engine's own, so that checkpoints, timers and the exchange between tasks are those of a job; only threads, disk and
// network are missing. What the pipeline throws comes out of the call that made it throw. One thread.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <weir/operators/sink.hpp>
#include <weir/operators/stream.hpp>

namespace weir {

struct StoredJob;

class Harness {
 public:
  template <class T>
  class Input;
  template <class T>
  class Output;

  /// What a savepoint of the pipeline would hold. A value; outlives its harness.
  class Snapshot {
   private:
    friend class Harness;
    std::shared_ptr<const StoredJob> stored_;  // with copies
    std::vector<bool> ended_;                  // of each input
  };

  explicit Harness(std::uint32_t parallelism = 1);
  ~Harness();
  Harness(const Harness&) = delete;
  Harness& operator=(const Harness&) = delete;

  // The pipeline, which is complete when the first record, watermark or tick comes.

  /// A stream whose records the test pushes.
  template <class T>
  Input<T> input() {
    const auto feed = std::make_shared<Feed>();
    return Input<T>(*this, add_input(feed), feed);
  }
  /// Reads a stream to the end.
  template <class Stream>
  Output<typename Stream::RecordType> output(const Stream& stream) {
    using T = typename Stream::RecordType;
    Output<T> output(*this);
    const NodeId sink = add_output(stream.node(), [output] { return std::make_unique<WriteSink<T>>(output.make()); });
    stream.feed(sink, 0);
    return output;
  }

  // Time.

  /// No record at or before `time` follows on any input. Behind event_time(), which makes watermarks of its own, it means nothing.
  void advance_watermark(EventTime time);
  /// Moves processing time on; it begins at 0.
  void advance_clock(Duration by);
  ProcessingTime clock() const { return clock_; }
  /// All inputs end: what waits for the end of time fires.
  void end();

  // State.

  /// What a process function holds for all of its keys. Each element of a list and each entry of a map counts as one entry.
  struct Counts {
    std::size_t entries = 0;
    std::size_t event_timers = 0;
    std::size_t processing_timers = 0;
    friend bool operator==(const Counts&, const Counts&) = default;
  };
  /// Takes a snapshot to count them. Throws Failure if no operator has this name.
  Counts counts(const std::string& name);

  Snapshot snapshot();
  /// Begins anew with the snapshot's state, at this parallelism, or that which there was; the clock goes on. What has happened since is lost,
  /// and outputs are empty. Throws Failure, in the words of a job that is started, when the pipeline cannot read the snapshot.
  void restore(const Snapshot& snapshot, std::optional<std::uint32_t> parallelism = {});

 private:
  class Runner;

  /// What an input's source is to say next. Shared with the input.
  struct Feed {
    std::deque<Element> waiting;
    bool ended = false;
  };
  class FedSource;

  NodeId add_input(std::shared_ptr<Feed> feed);
  NodeId add_output(NodeId from, OperatorFactory make);
  void require_unstarted() const;
  void start(const StoredJob* stored);
  /// Lets the pipeline do all that there is to do.
  void run();
  /// Until something outside, such as an async call, has answered.
  void await();
  void say(Feed& feed, Element element);

  JobGraph graph_;
  std::uint32_t parallelism_;
  ProcessingTime clock_;
  std::vector<std::shared_ptr<Feed>> feeds_;
  std::uint64_t run_ = 0;  // counts starts, so that outputs forget what came before
  std::unique_ptr<Runner> runner_;
  bool refused_ = false;  // the state that it was to go on from
};

/// A stream, and what feeds it. Of no use when its harness is gone.
template <class T>
class Harness::Input : public Stream<T> {
 public:
  void push(T record, EventTime at = EventTime::min()) const {
    auto batch = std::make_unique<Batch<T>>();
    batch->push(std::move(record), at);
    harness_->say(*feed_, std::move(batch));
  }
  /// Of this input alone.
  void advance_watermark(EventTime time) const { harness_->say(*feed_, Watermark{time}); }
  /// Nothing may come for long, so nobody waits for this input's watermark. What comes next ends that.
  void idle() const { harness_->say(*feed_, Idle{}); }
  void end() const { harness_->say(*feed_, End{}); }

 private:
  friend class Harness;
  Input(Harness& harness, NodeId node, std::shared_ptr<Feed> feed)
      : Stream<T>(harness.graph_, node, 0), harness_(&harness), feed_(std::move(feed)) {}

  Harness* harness_;
  std::shared_ptr<Feed> feed_;  // with the source
};

/// What has come out of a stream. Copies share it.
template <class T>
class Harness::Output {
 public:
  using Row = std::pair<T, EventTime>;

  /// The records since the last take. Those of one task are in order.
  std::vector<T> take() const {
    std::vector<T> records;
    for (Row& row : take_timed()) records.push_back(std::move(row.first));
    return records;
  }
  /// The same with their event times.
  std::vector<Row> take_timed() const { return std::exchange(rows(), {}); }
  /// Takes as soon as there are `count` records, for those that something outside makes: an async call. Throws Failure when for a
  /// minute nothing more comes.
  std::vector<T> await(std::size_t count) const {
    while (rows().size() < count) harness_->await();
    return take();
  }
  /// How far event time has got here: the least of all tasks.
  EventTime watermark() const {
    (void)rows();
    EventTime least = shared_->watermarks.empty() ? EventTime::min() : EventTime::max();
    for (const auto& [task, time] : shared_->watermarks) least = std::min(least, time);
    return least;
  }

 private:
  friend class Harness;
  struct Shared {
    std::uint64_t run = 0;
    std::vector<Row> rows;
    std::map<std::uint32_t, EventTime> watermarks;  // by task
  };
  class Writer final : public SinkWriter<T> {
   public:
    explicit Writer(Output output) : output_(std::move(output)) {}
    void open(OperatorContext& context) override {
      task_ = context.task();
      (void)output_.rows();
      output_.shared_->watermarks.emplace(task_, EventTime::min());
    }
    void write(Batch<T>& batch) override {
      for (std::size_t i = 0; i < batch.size(); ++i) output_.rows().emplace_back(batch.records.take(i), batch.times[i]);
    }
    void on_watermark(EventTime time) override { output_.shared_->watermarks[task_] = time; }

   private:
    Output output_;
    std::uint32_t task_ = 0;
  };

  explicit Output(Harness& harness) : harness_(&harness) {}
  std::unique_ptr<SinkWriter<T>> make() const { return std::make_unique<Writer>(*this); }
  /// Those of the run that there is.
  std::vector<Row>& rows() const {
    if (shared_->run != harness_->run_) *shared_ = Shared{harness_->run_, {}, {}};
    return shared_->rows;
  }

  Harness* harness_;
  std::shared_ptr<Shared> shared_ = std::make_shared<Shared>();  // with the writers of all tasks
};

}  // namespace weir
