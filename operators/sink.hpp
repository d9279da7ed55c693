// The operator that writes to a sink, Stream::sink and Stream::sink_with_bad_rows.
#pragma once

#include <memory>
#include <optional>
#include <utility>

#include <weir/base/make_as.hpp>
#include <weir/dataflow/rejecting_sink.hpp>
#include <weir/dataflow/sink_writer.hpp>
#include <weir/operators/held_description.hpp>
#include <weir/operators/stream.hpp>
#include <weir/operators/typed_operator.hpp>

namespace weir {

/// A sink that cannot be written by more tasks than this: one file, for instance. Unless told otherwise it gets that many.
template <class S>
concept LimitedSink = requires {
  { S::max_parallelism } -> std::convertible_to<std::uint32_t>;
};

/// A sink that refuses batches at times, and so stands at the head of its task, where it is asked.
template <class S>
concept RefusingSink = requires { requires S::may_refuse; };

/// A sink that says which files are its own.
template <class S>
concept FileWriting = requires(const S& description) {
  { description.writes() } -> std::same_as<WrittenFiles>;
};

/// A sink that may send what it could not write to a stream: records of `S::Rejected` on port 1, when `emits_rejected()`.
template <class S>
concept RejectingSink = requires(const S& description) {
  typename S::Rejected;
  { description.emits_rejected() } -> std::same_as<bool>;
};

/// A staged sink that may be able to publish a checkpoint in one transaction; see GraphNode::commit_group.
template <class S>
concept TransactionalSink = requires(const S& description) {
  { description.commit_group() } -> std::convertible_to<std::optional<std::string>>;
};

/// A sink that supplies its own operators, because it has a committer; see graph/sink_committers.hpp.
template <class S, class T>
concept CommittingSink = requires(const S& description) {
  { description.template make_with_committer<T>() } -> std::convertible_to<OperatorFactory>;
};

/// A sink that adjusts its node and its input once they are in the graph; see connectors/keyed_records.hpp.
template <class S, class T>
concept GraphCompletingSink =
    requires(const S& description, JobGraph& graph) { description.complete_graph(graph, NodeId(), std::type_identity<T>()); };

template <class T>
class WriteSink : public ContextOperator {
 public:
  explicit WriteSink(std::unique_ptr<SinkWriter<T>> writer) : writer_(std::move(writer)) {}

  void check_start(const StartCheck& check) override { writer_->check_start(check); }
  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    writer_->open(context);
  }
  void process(BatchPtr batch, std::uint32_t) override { writer_->write(batch_of<T>(*batch)); }
  Progress on_watermark(EventTime time) override {
    writer_->on_watermark(time);
    return Progress::Done;
  }
  Progress on_processing_time(ProcessingTime now) override {
    writer_->on_processing_time(now);
    return Progress::Done;
  }
  bool accepts(std::uint32_t) const override { return writer_->accepts(); }
  Progress finish() override {
    if (!std::exchange(finished_, true)) writer_->finish();
    return writer_->drained() ? Progress::Done : Progress::More;
  }
  void before_snapshot(CheckpointId checkpoint) override { writer_->before_snapshot(checkpoint); }
  void on_complete(CheckpointId checkpoint) override { writer_->on_complete(checkpoint); }

 private:
  std::unique_ptr<SinkWriter<T>> writer_;
  bool finished_ = false;
};

template <class T>
class WriteRejectingSink final : public WriteSink<T>, public RejectingSinkOperator {
 public:
  using WriteSink<T>::WriteSink;
};

namespace detail {

/// Adds the node of a sink that `most` tasks may write. Throws Failure when the name is empty, or the options ask for more tasks.
NodeId add_sink_node(JobGraph& graph, const std::string& name, const StepOptions& options, std::optional<std::uint32_t> most,
                     OperatorFactory make);

template <class Write, class T, class Sink>
NodeId add_sink(const Stream<T>& stream, const std::string& name, const HeldDescription<Sink>& sink, const StepOptions& options) {
  std::optional<std::uint32_t> most;
  if constexpr (LimitedSink<Sink>) most = static_cast<std::uint32_t>(Sink::max_parallelism);
  JobGraph& graph = stream.graph();
  const NodeId node = add_sink_node(graph, name, options, most, [sink] { return make_as<Operator, Write>(sink.get().template make<T>()); });
  if constexpr (CommittingSink<Sink, T>) graph.nodes[node].make = sink.get().template make_with_committer<T>();
  if constexpr (FileWriting<Sink>) graph.nodes[node].writes = sink.get().writes();
  if constexpr (RefusingSink<Sink>) graph.nodes[node].starts_task = true;
  if constexpr (TransactionalSink<Sink>) graph.nodes[node].commit_group = sink.get().commit_group();
  stream.feed(node, 0);
  if constexpr (GraphCompletingSink<Sink, T>) sink.get().complete_graph(graph, node, std::type_identity<T>());
  return node;
}

}  // namespace detail

template <class T>
template <class Sink>
void Stream<T>::sink(const std::string& name, Sink sink, StepOptions options) const {
  constexpr bool valid = SinkDescription<Sink, T>;
  static_assert(valid, "sink: this is not a sink for the stream's record type; sinks have make<T>() -> unique_ptr<SinkWriter<T>>");
  if constexpr (RejectingSink<Sink>) {
    if (sink.emits_rejected())
      throw Failure("sink '" + name + "' collects bad rows, which nothing reads; write .sink_with_bad_rows(name, sink).sink(…)");
  }
  if constexpr (valid) detail::add_sink<WriteSink<T>>(*this, name, detail::HeldDescription<Sink>(std::move(sink)), options);
}

template <class T>
template <class Sink>
auto Stream<T>::sink_with_bad_rows(const std::string& name, Sink sink, StepOptions options) const {
  constexpr bool valid = SinkDescription<Sink, T> && RejectingSink<Sink>;
  static_assert(valid, "sink_with_bad_rows: this is not a sink for the stream's record type that has the option .errors");
  if constexpr (valid) {
    if (!sink.emits_rejected()) throw Failure("sink '" + name + "' does not collect bad rows; give it .errors = {BadRows::Collect}");
    // Never fused with the sink: a task that is restored after its end finishes again only if records come through its gate.
    const NodeId node = detail::add_sink<WriteRejectingSink<T>>(*this, name, detail::HeldDescription<Sink>(std::move(sink)), options);
    return Stream<typename Sink::Rejected>(graph(), node, 1).rebalance();
  } else {
    return *this;
  }
}

}  // namespace weir
