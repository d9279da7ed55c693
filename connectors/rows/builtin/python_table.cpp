//   of a source:  question := first row, most rows;  answer := size, columns.  No rows: the table has ended
//   of a sink:    question := size, columns;         answer := nothing
//
// Rows wait in the program until its loop has processed them. So a sink with checkpoints stores the waiting rows, in chunks that only
// Python reads, and sends these events (python_channel.hpp):
//
//   "restore", chunk*   at the start
//   "checkpoint"        answer := the number of stored chunks that stay, chunk*
//   "finish"            at the end of the input. The answer waits for the loop, because a finished job is not resumed.
#include <weir/tables/python_table.hpp>

#include <algorithm>
#include <utility>

#include <weir/dataflow/task_services.hpp>
#include <weir/state/operator_state.hpp>
#include <weir/tables/fixed_splits.hpp>
#include <weir/tables/python_sink.hpp>
#include <weir/tables/python_source.hpp>

namespace weir::rows {
namespace {

class PythonReader final : public AnySplitReader {
 public:
  struct Spec {
    PythonCode code;
    Fields fields;
    std::vector<FieldPath> wanted;
  };

  PythonReader(Spec spec, const SplitPosition& from, OperatorContext& context)
      : spec_(std::move(spec)),
        next_(from.offset),
        context_(context),
        channel_(spec_.code, "source", std::vector<Fields>(1, spec_.fields)) {}

  ReadResult read_any(AnyBatch& batch, std::size_t max_records) override {
    MessageReader answer = channel_.ask(MessageWriter().add_number(next_).add_number(static_cast<std::int64_t>(max_records)), context_);
    const std::size_t size = answer.take_count();
    const Vectors all = read_columns(answer, spec_.fields, size);
    Vectors columns;
    for (const FieldPath& path : spec_.wanted) columns.push_back(field_at(all[path.front()], path));
    fill_batch(batch, std::move(columns), size);
    next_ += static_cast<std::int64_t>(size);
    return size == 0 ? ReadResult::end() : ReadResult::more();
  }
  SplitPosition position() const override { return {next_, next_ + 1}; }

 private:
  Spec spec_;
  std::int64_t next_;
  OperatorContext& context_;
  PythonChannel channel_;
};

class PythonWriter final : public RowWriter {
 public:
  PythonWriter(PythonCode code, const Fields& fields) : channel_(std::move(code), "sink", std::vector<Fields>(1, fields)) {}

  void open(OperatorContext& context) override {
    context_ = &context;
    if (!context.checkpointed()) return;
    undelivered_ = &context.state().list<std::string>("undelivered rows", ChunkKind::Split);
    MessageWriter event = python_event("restore");
    for (const std::string& chunk : *undelivered_) event.add(chunk);
    channel_.ask(event, context);
  }
  void write(RowBatch& batch) override {
    MessageWriter question;
    write_columns(question.add_number(static_cast<std::int64_t>(batch.size())), batch.columns, batch.row_type->fields());
    channel_.ask(question, *context_);
  }
  void before_snapshot(CheckpointId) override {
    if (undelivered_ == nullptr) return;
    stops_ = stops_ || context_->last_snapshot();
    MessageReader answer = channel_.ask(python_event("checkpoint"), *context_);
    undelivered_->resize(std::min(answer.take_count(), undelivered_->size()));
    while (!answer.at_end()) undelivered_->emplace_back(answer.take());
    if (!undelivered_->empty()) context_->task_services().postpone_flush();
  }
  void finish() override {
    if (undelivered_ != nullptr && !stops_) channel_.ask(python_event("finish"), *context_);
  }

 private:
  PythonChannel channel_;
  OperatorContext* context_ = nullptr;
  std::vector<std::string>* undelivered_ = nullptr;  // null without checkpoints
  bool stops_ = false;                               // with a checkpoint that has the waiting rows
};

}  // namespace

PythonConnector::PythonConnector(std::shared_ptr<PythonHost> functions, std::shared_ptr<PythonHost> program)
    : functions_(std::move(functions)), program_(std::move(program)) {}

OptionRules PythonConnector::options(const TableSpec& /*table*/) const { return option_group("python"); }
SourceProperties PythonConnector::reading(const TableSpec& table) const { return {.bounded = table.options.enabled("bounded")}; }
SinkProperties PythonConnector::writing(const TableSpec& /*table*/) const { return {}; }

GraphNode PythonConnector::source(const TableSpec& table, const ReadPlan& plan) const {
  if (table.options.is("kind", "custom")) return python_source_node({functions_, table.options.required("code")}, table, plan);
  if (table.options.is("kind", "iterator")) return python_source_node({program_, table.options.required("code")}, table, plan);
  const PythonReader::Spec spec{{program_, table.options.required("code")}, fields_of(table, physical_columns(table)), plan.columns};
  const auto open = [spec](const std::string& /*split*/, const SplitPosition& from, OperatorContext& context) {
    return std::make_unique<PythonReader>(spec, from, context);
  };
  // Its one split has the table's name, which messages show before a row's number.
  return fixed_splits_node({plan.type, {table.name}, open});
}

GraphNode PythonConnector::sink(const TableSpec& table, const WritePlan& plan) const {
  if (table.options.is("kind", "custom")) return python_sink_node({functions_, table.options.required("code")}, plan);
  const PythonCode code{program_, table.options.required("code")};
  return sink_node(plan.name, [code, fields = plan.type->fields()] { return std::make_unique<PythonWriter>(code, fields); });
}

}  // namespace weir::rows
