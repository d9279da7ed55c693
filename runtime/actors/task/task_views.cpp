#include <weir/actors/task_views.hpp>

#include <algorithm>
#include <utility>

#include <weir/dataflow/mirror_endpoint.hpp>
#include <weir/wire/message.hpp>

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

bool is_addressed(const Plan& plan, std::uint32_t task, const wire::ViewQuestion& wanted) {
  if (wanted.node != 0 && wanted.task != task) return false;
  if (wanted.view == kMirrorQuestion) return plan.tasks[task].index == 0;
  const Vertex& vertex = plan.vertices[plan.tasks[task].vertex];
  if (!wanted.view.starts_with(kIngestPrefix)) return keeps_views(plan, vertex);
  const GraphNode& head = plan.graph.nodes[vertex.nodes.front()];
  return plan.tasks[task].index == 0 && head.kind == GraphNode::Kind::Source && head.name == wanted.view.substr(kIngestPrefix.size());
}

void ask_ingest_target(IngestTarget* target, const wire::ViewQuestion& wanted, const std::function<void(wire::TaskViews)>& reply) {
  if (target == nullptr) return reply({});
  if (wanted.filter.empty()) return reply({.has_page = true, .next = target->max_request_bytes()});
  target->post(wire::decode<IngestRequest>(wanted.filter).or_throw(),
               [reply](const IngestReply& result) { reply({.has_page = true, .rows = wire::encode(result)}); });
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
  cut_ = std::max(cut_, checkpoint);
  for (const auto& [read, deadline] : std::exchange(waiting_, {})) read.reply(wire::TaskViews{.next = cut_});
}

void TaskViewReader::notify_of_cut(message::ReadViews read, ProcessingTime now) {
  if (cut_ > read.wanted.checkpoint) return read.reply(wire::TaskViews{.next = cut_});
  std::erase_if(waiting_, [now](const auto& entry) { return entry.second < now; });
  const ProcessingTime deadline = now + Duration(read.wanted.wait_ms);
  waiting_.emplace_back(std::move(read), deadline);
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
