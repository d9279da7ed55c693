// The task's side of a capture: a source with one split, which the first task reads. It emits the records of each scan on the scan's port.
#pragma once

#include <weir/dataflow/log_splits.hpp>
#include <weir/dataflow/source_transactions.hpp>
#include <weir/mysql/capture_options.hpp>

namespace weir::databases {
class MirrorControl;
class ReaderMailbox;
}  // namespace weir::databases

namespace weir::mysql::cdc {

struct CaptureState;

/// The part that does not depend on the type of the records.
class CaptureSplit : public LogSplits, public SourceTransactions {
 public:
  static constexpr const char* kName = "binlog";

  explicit CaptureSplit(CaptureOptions options) : options_(std::move(options)) {}

  void begin(OperatorContext& context, std::vector<std::string> known) override;
  std::uint64_t number_of(const std::string& /*split*/) const override { return 0; }
  SplitPosition start_of(const std::string& /*split*/) const override { return {}; }
  SourceConsistency consistency() const override;
  std::uint64_t log_offset() const override;

 protected:
  void check_login() const;
  std::unique_ptr<AnySplitReader> open_capture(const SplitPosition& from, OperatorContext& context);

 private:
  const CaptureOptions options_;
  CaptureState* state_ = nullptr;                      // null in the other tasks
  std::shared_ptr<databases::ReaderMailbox> mailbox_;  // these two of a mirror; owned with the reader
  std::shared_ptr<databases::MirrorControl> control_;
  std::shared_ptr<RowKeeper> keeper_;  // of SQL's tables; owned with the reader
};

/// T is the record of the first scan.
template <class T>
class CaptureSource final : public Source<T>, public CaptureSplit {
 public:
  using CaptureSplit::CaptureSplit;

  void check_start(const StartCheck& /*check*/) override { check_login(); }
  std::vector<std::string> discover() override { return {kName}; }
  std::unique_ptr<SplitReader<T>> open(const std::string& /*split*/, const SplitPosition& from, OperatorContext& context) override {
    return std::make_unique<Reader>(open_capture(from, context));
  }

 private:
  class Reader final : public SplitReader<T> {
   public:
    explicit Reader(std::unique_ptr<AnySplitReader> reader) : reader_(std::move(reader)) {}
    ReadResult read(Batch<T>& batch, std::size_t max_records) override { return reader_->read_any(batch, max_records); }
    SplitPosition position() const override { return reader_->position(); }
    SplitLag split_lag() const override { return reader_->split_lag(); }

   private:
    std::unique_ptr<AnySplitReader> reader_;
  };
};

}  // namespace weir::mysql::cdc
