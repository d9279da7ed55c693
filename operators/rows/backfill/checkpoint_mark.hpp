// A text that an operator puts into the manifest of a checkpoint, as the name of a table; see dataflow/backfill_marks.hpp. The leader thus
// learns something about exactly that checkpoint. A mark is not restored.
#pragma once

#include <weir/dataflow/backfill_marks.hpp>
#include <weir/dataflow/backfill_names.hpp>
#include <weir/state/list_state.hpp>
#include <weir/state/operator_state.hpp>

namespace weir::rows {

using BackfillProgress = backfill::ProgressMark;

class CheckpointMark final : public Table {
 public:
  static CheckpointMark& declare(OperatorState& state, std::string_view name) {
    return state.declare(std::string(name), std::make_unique<CheckpointMark>());
  }

  /// An empty text stores nothing.
  void set(std::string text) { text_ = std::move(text); }
  void set(BackfillProgress progress, const std::string& input) {
    progress.input = input;
    text_ = progress.table();
  }

  void freeze(SnapshotMode mode) override {
    frozen_.reset();
    if (text_.empty()) return;
    frozen_.emplace(text_, ChunkKind::Union, 0, 1).items = {1};
    frozen_->freeze(mode);
  }
  bool write_some(std::size_t budget, const ChunkSink& sink) override { return !frozen_ || frozen_->write_some(budget, sink); }
  void discard() override { frozen_.reset(); }
  void restore(const StateChunk&) override {}
  std::size_t memory_bytes() const override { return 0; }

 private:
  std::string text_;
  std::optional<ListState<std::int64_t>> frozen_;
};

}  // namespace weir::rows
