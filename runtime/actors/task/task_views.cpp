#include <weir/actors/task_views.hpp>

#include <algorithm>
#include <utility>

namespace weir {
namespace {

constexpr std::size_t kAlignedRemembered = 16;  // checkpoints; a reader wants one of the last two that completed

}  // namespace

void TaskViewReader::find_views(const std::vector<TaskNode>& nodes) {
  views_.clear();
  for (const TaskNode& node : nodes) {
    auto* wrapper = dynamic_cast<OperatorWrapper*>(node.op.get());
    if (auto* view = dynamic_cast<KeptView*>(wrapper != nullptr ? &wrapper->wrapped() : node.op.get())) views_.push_back(view);
  }
}

void TaskViewReader::on_stored(CheckpointId checkpoint, const StateChunk& chunk) {
  if (chunk.kind == ChunkKind::InFlight) overtaken_ = std::max(overtaken_, checkpoint);
}

void TaskViewReader::on_snapshot_done(CheckpointId checkpoint) {
  if (checkpoint <= overtaken_) return;
  if (aligned_.size() == kAlignedRemembered) aligned_.erase(aligned_.begin());
  aligned_.push_back(checkpoint);
}

void TaskViewReader::on_complete(CheckpointId checkpoint) { complete_ = std::max(complete_, checkpoint); }

wire::TaskViews TaskViewReader::answer(const wire::ReadViews& wanted) {
  wire::TaskViews answer{.complete = complete_, .aligned = aligned_};
  for (KeptView* view : views_) {
    if (wanted.view.empty()) {
      view->hold();
      answer.views.push_back({view->view_name(), view->view_columns()});
    } else if (auto page = view->view_name() == wanted.view ? view->read(wanted.checkpoint, wanted.from) : std::nullopt) {
      answer.has_page = true;
      answer.rows = std::move(page->rows);
      answer.next = page->next;
    }
  }
  return answer;
}

}  // namespace weir
