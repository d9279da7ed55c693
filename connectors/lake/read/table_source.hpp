// The source of a Delta or Iceberg table. Each task has one split, which stands for its shards (read_progress.hpp).
//
// All tasks must start from the same version, but sources have no coordinator. In one process, they share a SharedOrigin. On a cluster,
// each task proposes the version that it finds when it opens, waits for a checkpoint, and then checks the table again. Those periods all
// contain the first checkpoint, so the tasks that find their proposal unchanged have the same one. Any other task fails, and the job
// restarts from a checkpoint in which every task sees all proposals and takes the same. Proposals come from the SharedOrigin too, so two
// scans of a table that run in the same processes see the same proposals.
//
// Lives in the task's thread.
#pragma once

#include <weir/dataflow/checkpoint_listener.hpp>
#include <weir/dataflow/log_splits.hpp>
#include <weir/dataflow/pruned_splits.hpp>
#include <weir/dataflow/source_transactions.hpp>
#include <weir/dataflow/uploaded_checkpoints.hpp>
#include <weir/lake/bound_fields.hpp>
#include <weir/lake/row_decoder.hpp>
#include <weir/lake/table_reading.hpp>

namespace weir::lake {

/// A base of a source, in addition to AnySource or Source<T>.
class TableSource : public LogSplits, public PrunedSplits, public CheckpointListener, public RetainedInput, public SourceTransactions {
 public:
  TableSource(TableReading reading, std::unique_ptr<RowDecoder> decoder) : reading_(std::move(reading)), decoder_(std::move(decoder)) {}

  void begin(OperatorContext& context, std::vector<std::string> known) override;
  std::uint64_t number_of(const std::string& split) const override { return std::stoull(split) - 1; }
  SplitPosition start_of(const std::string& /*split*/) const override { return {}; }
  bool goes_on(const std::string& /*split*/) const override { return true; }
  /// True for the splits of another parallelism.
  bool is_pruned(const std::string& split) const override;
  void on_snapshot(CheckpointId checkpoint, const SplitPositions& positions) override;
  void on_complete(CheckpointId /*checkpoint*/) override {}
  /// Each commit of a changelog is a transaction.
  SourceConsistency consistency() const override;

 protected:
  void check_table(const StartCheck& check) const;
  const std::vector<std::string>& splits() const { return splits_; }
  std::unique_ptr<AnySplitReader> open_reader(const SplitPosition& from, OperatorContext& context);

 private:
  class Reader;

  void restore_origin();
  void propose_origin();

  const TableReading reading_;
  const std::unique_ptr<RowDecoder> decoder_;
  std::vector<std::string> splits_;
  std::optional<ReadOrigin> origin_;
  ReadProgress progress_;  // of the rows that were emitted
  std::vector<ReadOrigin>* stored_origins_ = nullptr;
  std::vector<ShardPositions>* stored_positions_ = nullptr;
  std::vector<BoundField>* stored_fields_ = nullptr;
};

}  // namespace weir::lake
