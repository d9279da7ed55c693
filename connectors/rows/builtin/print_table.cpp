// The sinks that keep nothing: print shows rows, again after a restart, and blackhole drops them.
#include <utility>

#include <weir/connectors/console.hpp>
#include <weir/dataflow/operator_clock.hpp>
#include <weir/dataflow/task_services.hpp>
#include <weir/tables/builtin_tables.hpp>
#include <weir/tables/field_writer.hpp>
#include <weir/tables/table_nodes.hpp>

namespace weir::rows {
namespace {

struct PrintOptions {
  std::shared_ptr<ConsoleScreen> screen;  // owned with the writers of all tasks
  std::string identifier;
  ColumnList key;
};

/// A retraction is half of an update if the next one comes with its key. That may be in the next batch, so it waits a moment.
class PrintWriter final : public RowWriter {
 public:
  explicit PrintWriter(PrintOptions options) : options_(std::move(options)) {}

  void open(OperatorContext& context) override {
    use_monotonic_clock(context);
    context.task_services().declare_commits(SinkCommits::None);
    context_ = &context;
    prefix_ = options_.identifier;
    if (context.parallelism() > 1) prefix_ += (prefix_.empty() ? "" : ":") + std::to_string(context.task() + 1);
    if (!prefix_.empty()) prefix_ += "> ";
  }

  void write(RowBatch& batch) override {
    for (std::size_t row = 0; row < batch.size(); ++row) {
      const bool is_update = taken_back_ && batch.sign(row) > 0 && has_key_of_taken_back(batch, row);
      release(is_update ? "-U" : "-D");
      if (batch.sign(row) < 0) taken_back_ = {batch.columns_at(options_.key), row, text_of(batch, row)};
      else lines_.append(prefix_).append(is_update ? "+U" : "+I").append(text_of(batch, row));
    }
    show();
    if (taken_back_) context_->wake_at(context_->now() + kWait);
  }
  void on_processing_time(ProcessingTime /*now*/) override { finish(); }
  void before_snapshot(CheckpointId /*checkpoint*/) override { finish(); }
  void finish() override {
    release("-D");
    show();
  }

 private:
  static constexpr Duration kWait{200};  // hardly noticed by a person, and long for a channel

  struct TakenBack {
    Vectors key;
    std::size_t row;
    std::string text;
  };

  static std::string text_of(const RowBatch& batch, std::size_t row) {
    std::string text = "[";
    const Fields& fields = batch.row_type->fields();
    for (std::size_t i = 0; i < fields.size(); ++i) append_java_object(text += i == 0 ? "" : ", ", batch.column(i), row, fields[i].type);
    return text += "]\n";
  }
  bool has_key_of_taken_back(const RowBatch& batch, std::size_t row) const {
    for (std::size_t i = 0; i < options_.key.size(); ++i) {
      if (compare(*taken_back_->key[i], taken_back_->row, batch.column(options_.key[i]), row) != 0) return false;
    }
    return true;
  }
  void release(std::string_view kind) {
    if (taken_back_) lines_.append(prefix_).append(kind).append(std::exchange(taken_back_, std::nullopt)->text);
  }
  void show() {
    if (!lines_.empty()) options_.screen->print({}, lines_);
    lines_.clear();
  }

  const PrintOptions options_;
  OperatorContext* context_ = nullptr;
  std::string prefix_;
  std::string lines_;
  std::optional<TakenBack> taken_back_;
};

class PrintConnector final : public TableConnector {
 public:
  SinkProperties writing(const TableSpec& /*table*/) const override { return {.takes = RowChanges::Changes, .by_key = true}; }
  GraphNode sink(const TableSpec& table, const WritePlan& plan) const override {
    const PrintOptions options{table.options.enabled("standard-error") ? error_ : output_,
                               table.options.text("print-identifier").value_or(""), plan.key};
    return sink_node(plan.name, [options] { return std::make_unique<PrintWriter>(options); });
  }

 private:
  std::shared_ptr<ConsoleScreen> output_ = std::make_shared<ConsoleScreen>(stdout);  // owned with the writers of all tables
  std::shared_ptr<ConsoleScreen> error_ = std::make_shared<ConsoleScreen>(stderr);
};

class DroppingWriter final : public RowWriter {
 public:
  void open(OperatorContext& context) override { context.task_services().declare_commits(SinkCommits::None); }
  void write(RowBatch& /*batch*/) override {}
};

class BlackholeConnector final : public TableConnector {
 public:
  SinkProperties writing(const TableSpec& /*table*/) const override { return {.takes = RowChanges::Changes, .takes_any = true}; }
  GraphNode sink(const TableSpec& /*table*/, const WritePlan& plan) const override {
    return sink_node(plan.name, [] { return std::make_unique<DroppingWriter>(); });
  }
};

}  // namespace

TableConnectorPtr print_connector() { return std::make_shared<PrintConnector>(); }
TableConnectorPtr blackhole_connector() { return std::make_shared<BlackholeConnector>(); }

}  // namespace weir::rows
