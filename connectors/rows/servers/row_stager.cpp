#include <weir/tables/row_stager.hpp>

#include <algorithm>
#include <optional>
#include <utility>

#include <weir/tables/dead_letters.hpp>
#include <weir/tables/table_advice.hpp>
#include <weir/tables/table_nodes.hpp>

namespace weir::rows {
namespace {

class StagedRowWriter final : public RowWriter {
 public:
  StagedRowWriter(std::unique_ptr<RowStager> stager, BadRows errors, ColumnList upsert_key)
      : stager_(std::move(stager)), errors_(errors), upsert_key_(std::move(upsert_key)) {}

  void check_start(const StartCheck& check) override {
    with_table_advice([&] { StagedSink(stager_->open(check.context, {errors_})).check_start(check); });
  }

  void open(OperatorContext& context) override {
    StagingOptions options = stager_->open(context, {errors_});
    options.encode = [this](std::string& staged, const void* row) { stager_->append(staged, *static_cast<const std::size_t*>(row)); };
    options.encode_timed = nullptr;
    options.record = nullptr;
    awaits_checkpoints_ = context.checkpointed() && options.publishing == Publishing::AfterCheckpoint;
    sink_ = std::make_unique<StagedSink>(std::move(options));
    with_table_advice([&] { sink_->open(context); });
  }
  void write(RowBatch& batch) override {
    if (batch.size() == 0) return;
    if (held_ && replaces(batch, 0, *held_, 0)) held_.reset();
    stage_held();
    stager_->bind(batch);
    with_table_advice([&] {
      for (std::size_t row = 0; row < batch.size(); ++row) {
        const bool may_be_update = batch.sign(row) < 0 && !upsert_key_.empty();
        if (may_be_update && row + 1 == batch.size()) held_ = batch.slice(row, 1);
        else if (!may_be_update || !replaces(batch, row + 1, batch, row)) sink_->add(&row);
      }
      sink_->end_batch();
    });
  }
  bool accepts() const override {
    return with_table_advice([&] { return sink_->accepts(); });
  }
  void on_processing_time(ProcessingTime now) override {
    if (!awaits_checkpoints_) flush_held();
    with_table_advice([&] { sink_->on_processing_time(now); });
  }
  void before_snapshot(CheckpointId checkpoint) override {
    if (awaits_checkpoints_) stage_held();
    else flush_held();
    with_table_advice([&] { sink_->before_snapshot(checkpoint); });
  }
  void on_complete(CheckpointId checkpoint) override {
    with_table_advice([&] { sink_->on_complete(checkpoint); });
  }
  void finish() override {
    flush_held();
    with_table_advice([&] { sink_->finish(); });
  }
  bool drained() const override {
    return with_table_advice([&] { return sink_->drained(); });
  }

 private:
  bool replaces(const RowBatch& batch, std::size_t row, const RowBatch& old_batch, std::size_t old_row) const {
    const auto is_same = [&](std::uint32_t column) { return compare(batch.column(column), row, old_batch.column(column), old_row) == 0; };
    return batch.sign(row) > 0 && std::ranges::all_of(upsert_key_, is_same);
  }
  void stage_held() {
    const RowBatchPtr held = std::exchange(held_, nullptr);
    if (!held) return;
    stager_->bind(*held);
    const std::size_t row = 0;
    with_table_advice([&] { sink_->add(&row); });
  }
  void flush_held() {
    if (!held_) return;
    stage_held();
    with_table_advice([&] { sink_->end_batch(); });
  }

  std::unique_ptr<RowStager> stager_;
  BadRows errors_;
  ColumnList upsert_key_;
  bool awaits_checkpoints_ = false;
  RowBatchPtr held_;                  // a retraction that ended a batch, since the next batch may begin with its new row
  std::unique_ptr<StagedSink> sink_;  // its thread uses the stager
};

}  // namespace

GraphNode staged_sink_node(std::string name, const TableOptions& options, std::function<std::unique_ptr<RowStager>()> make,
                           const ColumnList& upsert_key) {
  const BadRows errors = has_dead_letters(options) ? BadRows::Collect : options.is("sink.errors", "skip") ? BadRows::Skip : BadRows::Fail;
  const auto make_writer = [errors, upsert_key, make = std::move(make)] {
    return std::make_unique<StagedRowWriter>(make(), errors, upsert_key);
  };
  GraphNode node = (errors == BadRows::Collect ? rejecting_sink_node : sink_node)(std::move(name), make_writer);
  node.starts_task = true;
  return node;
}

}  // namespace weir::rows
