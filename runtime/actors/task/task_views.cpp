#include <weir/actors/task_views.hpp>

#include <algorithm>
#include <utility>

namespace weir {
namespace {

constexpr Duration kWaitForCut{20'000};   // how long a reader may delay a checkpoint, and so the sinks' commits
constexpr Duration kCutBackoff{300'000};  // the backoff, so that a job with a longer backlog is rarely delayed

}  // namespace

bool keeps_views(const Plan& plan, const Vertex& vertex) {
  return std::ranges::any_of(vertex.nodes, [&](NodeId id) {
    return plan.graph.nodes[id].kind == GraphNode::Kind::Sink && plan.graph.nodes[id].name.starts_with(kViewPrefix);
  });
}

void TaskViewReader::find_views(const std::vector<TaskNode>& nodes) {
  views_.clear();
  for (const TaskNode& node : nodes) {
    auto* wrapper = dynamic_cast<OperatorWrapper*>(node.op.get());
    if (auto* view = dynamic_cast<KeptView*>(wrapper != nullptr ? &wrapper->wrapped() : node.op.get())) views_.push_back(view);
  }
}

void TaskViewReader::on_cut(CheckpointId checkpoint) {
  cut_wanted_since_.reset();
  for (KeptView* view : views_) view->on_cut(checkpoint);
}

void TaskViewReader::on_complete(CheckpointId checkpoint) { complete_ = std::max(complete_, checkpoint); }

bool TaskViewReader::begin_to_wait_for_cut(ProcessingTime now) {
  if (!cut_wanted_since_ || now - *cut_wanted_since_ > kCutBackoff) cut_wanted_since_ = now;
  return now - *cut_wanted_since_ < kWaitForCut;
}

Duration TaskViewReader::alignment_limit(Duration of_job, ProcessingTime now) const {
  return cut_wanted_since_ && now - *cut_wanted_since_ < kWaitForCut ? std::max(of_job, kWaitForCut) : of_job;
}

wire::TaskViews TaskViewReader::answer(const wire::ViewQuestion& wanted) {
  wire::TaskViews answer{.complete = complete_};
  for (KeptView* view : views_) {
    if (wanted.view.empty()) {
      const ViewCut cut = view->hold();
      answer.views.push_back({view->view_name(), view->view_columns(), cut.checkpoint, static_cast<std::uint64_t>(cut.age.count())});
    } else if (auto page = view->view_name() == wanted.view ? view->read({wanted.checkpoint, wanted.from, wanted.filter}) : std::nullopt) {
      answer.has_page = true;
      answer.rows = std::move(page->rows);
      answer.next = page->next;
    }
  }
  return answer;
}

}  // namespace weir
