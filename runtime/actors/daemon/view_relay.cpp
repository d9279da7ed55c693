#include <weir/actors/view_relay.hpp>

#include <utility>

#include <caf/all.hpp>

#include <weir/base/clock.hpp>

namespace weir {
namespace {

constexpr Duration kViewTimeout{2000};  // tasks reply between two batches, and a user is waiting

}  // namespace

void ViewRelay::gather(const std::shared_ptr<ViewCall>& call) {
  wire::ViewQuestion wanted = call->wanted;
  wanted.request = ++last_request_;
  wanted.asker = id();
  const message::Packet packet = message::make_packet(0, 0, wanted);
  const auto is_target = [&](ClusterNodeId node) { return wanted.node == 0 || wanted.node == node; };
  std::size_t asked = is_target(id()) ? 1 : 0;
  for (const auto& [node, member] : options_.membership->members()) {
    const caf::actor* other = options_.peers->find(node);
    if (node == id() || other == nullptr || !is_target(node)) continue;
    node_->send(*other, packet);
    ++asked;
  }
  if (asked == 0) return call->answer({});
  under_way_.emplace(wanted.request, Gathering{call, steady_now() + kViewTimeout, asked});
  if (is_target(id())) on_wanted(packet);
}

void ViewRelay::tick(ProcessingTime now) {
  while (!under_way_.empty() && under_way_.begin()->second.due <= now) {
    Gathering late = std::move(under_way_.extract(under_way_.begin()).mapped());
    if (late.call->wanted.node == 0) late.found.emplace_back();
    late.call->answer(std::move(late.found));
  }
}

void ViewRelay::on_wanted(const message::Packet& packet) {
  const auto wanted = wire::decode<wire::ViewQuestion>(packet.bytes).or_throw();
  pass_back({wanted.request, wanted.asker, options_.workers->tell_running({wanted.job, wanted.attempt, packet.kind, packet.bytes})});
}

void ViewRelay::on_read(const message::Packet& packet) { pass_back(wire::decode<wire::ViewAnswers>(packet.bytes).or_throw()); }

void ViewRelay::pass_back(wire::ViewAnswers read) {
  for (wire::TaskViews& task : read.tasks) task.node = task.node == 0 ? id() : task.node;
  if (read.asker != id()) {
    if (const caf::actor* asker = options_.peers->find(read.asker)) node_->send(*asker, message::make_packet(0, 0, read));
    return;
  }
  const auto found = under_way_.find(read.request);
  if (found == under_way_.end()) return;
  Gathering& gathering = found->second;
  for (wire::TaskViews& task : read.tasks) gathering.found.push_back(std::move(task));
  gathering.awaited += read.announced;
  if (--gathering.awaited > 0) return;
  gathering.call->answer(std::move(gathering.found));
  under_way_.erase(found);
}

}  // namespace weir
