// The typed shell around a database source with one split, which the first task reads.
#pragma once

#include <weir/connectors/batch_room.hpp>
#include <weir/connectors/tuple.hpp>
#include <weir/dataflow/checkpoint_listener.hpp>
#include <weir/dataflow/log_splits.hpp>
#include <weir/dataflow/source_transactions.hpp>

namespace weir::relational {

/// A source without its record type. Lives in the task's thread.
class Rows {
 public:
  virtual ~Rows() = default;
  /// See start_check.hpp.
  virtual void check_start(const StartCheck&) {}
  /// Called in every task.
  virtual void declare_state(OperatorContext&) {}
  virtual void open(const std::string& split, const SplitPosition& from, OperatorContext& context) = 0;
  /// Adds to `records`, a container of type `type`.
  virtual ReadResult read(const ValueType& type, void* records, std::size_t max_records) = 0;
  virtual SplitPosition position() const = 0;
  virtual SplitLag split_lag() const { return {}; }
  /// As in SourceTransactions.
  virtual SourceConsistency consistency() const { return SourceConsistency::BetweenTransactions; }
  /// As in CheckpointListener.
  virtual void on_snapshot(CheckpointId) {}
  virtual void on_complete(CheckpointId) {}
};

template <class T>
class RowSource : public Source<T>, public LogSplits, public CheckpointListener {
 public:
  RowSource(std::string split, std::unique_ptr<Rows> rows) : split_(std::move(split)), rows_(std::move(rows)) {}

  void check_start(const StartCheck& check) override { rows_->check_start(check); }
  /// The split keeps the name that it has in the checkpoint. Whether the source still reads the same is for the rows to find out.
  void begin(OperatorContext& context, std::vector<std::string> known) override {
    if (!known.empty()) split_ = std::move(known.front());
    rows_->declare_state(context);
  }
  std::uint64_t number_of(const std::string&) const override { return 0; }
  SplitPosition start_of(const std::string&) const override { return {}; }
  std::vector<std::string> discover() override { return {split_}; }
  std::unique_ptr<SplitReader<T>> open(const std::string&, const SplitPosition& from, OperatorContext& context) override {
    rows_->open(split_, from, context);
    return std::make_unique<Reader>(*rows_);
  }
  void on_snapshot(CheckpointId checkpoint, const SplitPositions&) override { rows_->on_snapshot(checkpoint); }
  void on_complete(CheckpointId checkpoint) override { rows_->on_complete(checkpoint); }

 protected:
  const Rows& untyped() const { return *rows_; }

 private:
  class Reader final : public SplitReader<T> {
   public:
    explicit Reader(Rows& rows) : rows_(rows) {}
    ReadResult read(Batch<T>& batch, std::size_t max_records) override {
      return rows_.read(value_type<std::vector<T>>(), &batch.records.own(), batch_room<T>(max_records));
    }
    SplitPosition position() const override { return rows_.position(); }
    SplitLag split_lag() const override { return rows_.split_lag(); }

   private:
    Rows& rows_;
  };

  std::string split_;
  std::unique_ptr<Rows> rows_;
};

}  // namespace weir::relational
