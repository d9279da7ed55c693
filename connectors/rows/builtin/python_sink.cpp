// The other end is runtime/python/weir/_servers/sink_server.py. The requests on the link are:
//
//   "start", task, parallelism, transaction*   with the restored transactions
//   size, columns
//   "checkpoint"                               answer := [transaction]
//   "commit", transaction
//   "failure"                                  after the signal of that name, to fetch the error of a concurrent write
//   "finish"                                   at the end of the input
//   "close"                                    when the last transaction is committed
#include <weir/tables/python_sink.hpp>

#include <tuple>
#include <utility>

#include <weir/operators/typed_operator.hpp>
#include <weir/rows/python_link.hpp>

namespace weir::rows {
namespace {

class PythonSink final : public ContextOperator {
 public:
  PythonSink(PythonCode code, Fields fields) : code_(std::move(code)), fields_(std::move(fields)) {}

  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    prepared_ = &context.state().list<Prepared>("transactions", ChunkKind::Union);
    MessageWriter event = python_event("start");
    event.add_number(context.task()).add_number(context.parallelism());
    for (const auto& [task, checkpoint, transaction] : *prepared_) {
      if (task % context.parallelism() == context.task()) event.add(transaction);
    }
    link_ = std::make_unique<PythonLink>(code_, "custom sink", std::vector<Fields>(1, fields_), context);
    link_->ask(event);
    prepared_->clear();
  }

  /// A job goes on while its last checkpoint is stored. A resumed job repeats these rows, so they are written only if that checkpoint fails.
  void process(BatchPtr batch, std::uint32_t) override {
    constexpr std::size_t kMostHeldBatches = 1024;  // beyond that, duplicates are better than running out of memory
    held_.push_back(std::move(batch));
    if (!stopping_ || held_.size() > kMostHeldBatches) write_held();
  }
  void on_wake() override {
    if (link_->take_signal("failure")) link_->ask(python_event("failure"));
  }
  Progress finish() override {
    if (stopping_) return Progress::Done;
    link_->ask(python_event("finish"));
    finished_ = true;
    return Progress::Done;
  }

  void before_snapshot(CheckpointId checkpoint) override {
    if (last_) return;
    write_held();
    stopping_ = context().last_snapshot();
    MessageReader answer = link_->ask(python_event("checkpoint"));
    if (!answer.at_end()) prepared_->emplace_back(context().task(), checkpoint, answer.take());
    if (finished_) last_ = checkpoint;
  }
  /// A complete checkpoint also covers the transactions of earlier ones that were aborted.
  void on_complete(CheckpointId checkpoint) override {
    for (; !prepared_->empty() && std::get<1>(prepared_->front()) <= checkpoint; prepared_->erase(prepared_->begin()))
      link_->ask(python_event("commit").add(std::get<2>(prepared_->front())));
    if (last_ && *last_ <= checkpoint) link_->ask(python_event("close"));
  }

 private:
  using Prepared = std::tuple<std::uint32_t, CheckpointId, std::string>;  // task, checkpoint, transaction

  void write_held() {
    for (const BatchPtr& batch : std::exchange(held_, {})) {
      MessageWriter question;
      write_columns(question.add_number(static_cast<std::int64_t>(batch->size())), rows_of(*batch).columns, fields_);
      link_->ask(question);
    }
  }

  PythonCode code_;
  Fields fields_;
  std::unique_ptr<PythonLink> link_;
  std::vector<Prepared>* prepared_ = nullptr;
  std::vector<BatchPtr> held_;
  bool stopping_ = false;
  bool finished_ = false;
  std::optional<CheckpointId> last_;  // the first checkpoint after the end of the input
};

}  // namespace

GraphNode python_sink_node(PythonCode code, const WritePlan& plan) {
  GraphNode node;
  node.name = plan.name;
  node.kind = GraphNode::Kind::Sink;
  node.make = [code = std::move(code), fields = plan.type->fields()] { return std::make_unique<PythonSink>(code, fields); };
  return node;
}

}  // namespace weir::rows
