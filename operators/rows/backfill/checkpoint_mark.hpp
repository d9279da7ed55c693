// A text that an operator puts into the manifest of a checkpoint, as the name of a table; see dataflow/backfill_names.hpp. The leader thus
// learns something about exactly that checkpoint. A mark is not restored.
#pragma once

#include <weir/dataflow/backfill_names.hpp>
#include <weir/state/list_state.hpp>
#include <weir/state/operator_state.hpp>

namespace weir::rows {

struct BackfillProgress {
  bool ready = false;
  std::int64_t done_rows = 0;
  std::int64_t total_rows = 0;  // 0 if it is not known
};

class CheckpointMark final : public Table {
 public:
  static CheckpointMark& declare(OperatorState& state, std::string_view name) {
    return state.declare(std::string(name), std::make_unique<CheckpointMark>());
  }

  /// An empty text stores nothing.
  void set(std::string text) { text_ = std::move(text); }
  void set(const BackfillProgress& progress, const std::string& input) {
    text_ = std::string(backfill::kProgressMark) + (progress.ready ? "ready " : "behind ") + std::to_string(progress.done_rows) + " " +
            std::to_string(progress.total_rows) + " " + input;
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
