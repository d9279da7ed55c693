// The task's side of capturing declared tables, for C++ records and for SQL. It matches the stored progress to the tables of the options,
// which an upgrade may have changed, and has a ChangeMaker for each table of the server.
#pragma once

#include <weir/postgres/capture_task.hpp>
#include <weir/postgres/change_maker.hpp>

namespace weir::postgres {

class TableCapture : public CaptureTask {
 public:
  using CaptureTask::CaptureTask;

 protected:
  /// Takes a step that makes a record, with the index of its table in the options.
  using AddRecord = std::function<void(std::size_t, ChangeMaker&, const Captured&)>;

  ReadResult read_changes(std::size_t most, const AddRecord& add);
  /// For a change that the subclass has made itself.
  void add_change(const Captured& captured, const AddRecord& add);
  /// Called by read_changes() for each step, before `add`.
  virtual void on_step(const CaptureStep& /*step*/) {}

 private:
  SlotProgress arrange(SlotProgress stored) override;
  std::function<void()> reader(CaptureSession& session, LogPlaces& places) const override;
  void upgrade(CaptureProgress& table) const;
  void review_keeping(CaptureProgress& table, const CapturedTable& declared) const;
  void add_maker(const CaptureProgress& table);
  bool completes_start(const CaptureStep& step) const;

  // In the order of the progress.
  std::deque<ChangeMaker> makers_;
  std::vector<std::size_t> declarations_;
};

}  // namespace weir::postgres
