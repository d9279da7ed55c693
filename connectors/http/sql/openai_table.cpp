#include <weir/http_tables/openai_table.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/mapped.hpp>
#include <weir/connectors/decoder.hpp>
#include <weir/http_tables/lookup_plan.hpp>
#include <weir/http_tables/openai_client.hpp>
#include <weir/tables/table_nodes.hpp>

namespace weir::rows {
namespace {

struct ModelLookupPlan {
  struct Column {
    DataType type;
    bool is_input = false;
    std::optional<HttpMetadata> metadata = {};
  };

  openai::ClientOptions client;
  bool emits_failures = false;  // as in Flink, an ignored error yields a row only if the model has metadata columns
  std::vector<Column> columns = {};
  std::string null_reason = "the input of the model is NULL";
};

/// The inputs of all questions wait in one queue, from which each free connection takes a batch. Batches therefore grow with the load.
class ModelLookup final : public TableLookup {
 public:
  explicit ModelLookup(ModelLookupPlan plan) : plan_(std::move(plan)) {}
  ~ModelLookup() override { stop_.raise(); }

  void open(OperatorContext& context) override {
    waker_ = context.waker();
    client_ = std::make_unique<openai::Client>(plan_.client, context);
    skipped_ = std::make_unique<SkippedRows>(client_->origin(), context);
    pool_ = std::make_unique<http::ConnectionPool>(client_->origin(), plan_.client.concurrency, stop_);
  }

  void ask(Vectors keys, std::size_t size) override {
    Question& question = questions_.emplace_back(Question{keys.front(), std::vector<openai::Prediction>(size)});
    const std::lock_guard lock(mutex_);
    for (std::size_t row = 0; row < size; ++row) {
      if (question.inputs->is_null(row)) continue;
      question.predictions[row].input = question.inputs->values<Text>()[row].view();
      queue_.push_back({&question, &question.predictions[row]});
      ++question.missing;
    }
  }

  std::optional<Answer> answer() override {
    if (!poll()) return std::nullopt;
    const Question& question = questions_.front();
    std::vector<Vector> columns;
    columns.reserve(plan_.columns.size());
    for (const ModelLookupPlan::Column& column : plan_.columns) columns.emplace_back(column.type);
    Answer answer;
    for (std::uint32_t row = 0, end = 0; row < question.predictions.size(); ++row) {
      const openai::Prediction& prediction = question.predictions[row];
      if (question.inputs->is_null(row)) skipped_->skip(plan_.null_reason);
      else if (prediction.failure && !plan_.emits_failures) skipped_->skip(prediction.failure->error);
      else end += push_rows(prediction, columns);
      answer.ends.push_back(end);
    }
    questions_.pop_front();
    skipped_->tell_if_due();
    answer.columns = share(std::move(columns));
    return answer;
  }

 private:
  static constexpr std::size_t kBatchBytes = 256 << 10;  // OpenAI accepts 300,000 tokens in a request, and a token has at least one byte

  struct Question {
    VectorPtr inputs;
    std::vector<openai::Prediction> predictions;
    std::size_t missing = 0;
  };
  struct Queued {
    Question* question;
    openai::Prediction* prediction;
  };

  /// Starts senders for the queued inputs, and returns whether the oldest question is complete.
  bool poll() {
    const std::lock_guard lock(mutex_);
    if (failure_) std::rethrow_exception(failure_);
    for (std::size_t taken = 0; taken < queue_.size() && senders_ < plan_.client.concurrency; taken += plan_.client.batch_size) {
      ++senders_;
      pool_->run(http::ConnectionPool::Job([this](http::Connection& connection) { send_queued(connection); }));
    }
    return !questions_.empty() && questions_.front().missing == 0;
  }

  /// On a thread of the pool.
  void send_queued(http::Connection& connection) {
    try {
      for (std::vector<Queued> batch = take_batch(); !batch.empty(); batch = take_batch()) {
        client_->predict(connection, mapped(batch, &Queued::prediction));
        const std::lock_guard lock(mutex_);
        for (const Queued& queued : batch) --queued.question->missing;
        waker_();
      }
    } catch (...) {
      const std::lock_guard lock(mutex_);
      if (!failure_) failure_ = std::current_exception();
      waker_();
    }
  }

  /// An empty batch ends its sender.
  std::vector<Queued> take_batch() {
    const std::lock_guard lock(mutex_);
    std::vector<Queued> batch;
    for (std::size_t bytes = 0; !queue_.empty() && batch.size() < plan_.client.batch_size; queue_.pop_front()) {
      bytes += queue_.front().prediction->input.size();
      if (!batch.empty() && bytes > kBatchBytes) break;
      batch.push_back(queue_.front());
    }
    if (batch.empty()) --senders_;
    return batch;
  }

  /// Returns the number of rows.
  std::uint32_t push_rows(const openai::Prediction& prediction, std::vector<Vector>& columns) const {
    const std::size_t rows = std::max<std::size_t>(prediction.output.choices.size(), 1);
    for (std::size_t index = 0; index < columns.size(); ++index) {
      for (std::size_t row = 0; row < rows; ++row) push_value(columns[index], plan_.columns[index], prediction, row);
    }
    return static_cast<std::uint32_t>(rows);
  }

  static void push_value(Vector& values, const ModelLookupPlan::Column& column, const openai::Prediction& prediction, std::size_t choice) {
    if (column.is_input) return values.push(Text(prediction.input));
    if (column.metadata && prediction.failure) return push_metadata(values, *column.metadata, *prediction.failure);
    if (column.metadata || prediction.failure) return values.push_null();
    if (column.type.is_text()) return values.push(Text(prediction.output.choices[choice]));
    Vector& elements = values.edit_child();
    for (const float element : prediction.output.embedding) elements.push(element);
    values.push_nested();
  }

  const ModelLookupPlan plan_;
  Waker waker_;
  std::unique_ptr<openai::Client> client_;
  std::unique_ptr<SkippedRows> skipped_;
  std::deque<Question> questions_;
  std::mutex mutex_;  // guards Question::missing and the next three
  std::deque<Queued> queue_;
  std::size_t senders_ = 0;
  std::exception_ptr failure_;
  StopSignal stop_;
  std::unique_ptr<http::ConnectionPool> pool_;  // its threads use the members above
};

std::vector<MetadataKey> model_metadata() {
  std::vector<MetadataKey> keys = http_lookup_metadata();
  keys.pop_back();  // the completion state
  return keys;
}

class OpenAiConnector final : public TableConnector {
 public:
  SourceProperties reading(const TableSpec& table) const override {
    const DataType text = DataType::of(TypeId::VarChar);
    const DataType output = openai::Protocol(table.options).embeds() ? DataType::array(DataType::of(TypeId::Float)) : text;
    const ColumnList physical = physical_columns(table);
    if (physical.size() != 2 || physical.front() != 0 || !table.columns.front().type.is_text())
      throw TableError("needs exactly one input of the type STRING and one output of the type " + to_text(output));
    const std::vector<MetadataKey> metadata = model_metadata();
    for (const TableColumn& column : std::span(table.columns).subspan(1)) {
      const auto key = std::ranges::find(metadata, column.metadata.value_or(""), &MetadataKey::key);
      const DataType& wanted = !column.metadata ? output : key == metadata.end() ? column.type : key->type;
      if (column.type != wanted) throw TableError({.column = column.name}, "the output '" + column.name + "' must be " + to_text(wanted));
    }
    return {.bounded = true, .has_lookup = true, .metadata = metadata};
  }

  LookupFactory lookup(const TableSpec& table, const LookupPlan& lookup) const override {
    if (lookup.key != ColumnList{0}) throw TableError("can be looked up only by its first column");
    ModelLookupPlan plan{openai::ClientOptions(table.options), table.columns.size() > physical_columns(table).size()};
    if (table.options.has("max-context-size")) plan.null_reason += " or exceeds 'max-context-size'";  // the planner applies the limit
    const std::vector<MetadataKey> metadata = model_metadata();
    for (const FieldPath& path : lookup.columns) {
      const TableColumn& column = table.columns[path.front()];
      plan.columns.push_back({column.type, path.front() == 0});
      if (!column.metadata) continue;
      const auto key = std::ranges::find(metadata, *column.metadata, &MetadataKey::key);
      plan.columns.back().metadata = static_cast<HttpMetadata>(key - metadata.begin());
    }
    return [plan] { return std::make_unique<ModelLookup>(plan); };
  }
};

}  // namespace

TableConnectorPtr openai_connector() { return std::make_shared<OpenAiConnector>(); }

}  // namespace weir::rows
