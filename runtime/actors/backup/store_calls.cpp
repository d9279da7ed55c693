#include <weir/actors/store_calls.hpp>

namespace weir::backup {

/// A node drops a leader's messages until it learns of that leader, so requests are repeated, except for uploads, which never come first.
StoreCalls::Replies StoreCalls::ask(Requests requests) {
  constexpr Duration kFirstWait{500};
  constexpr Duration kLongestWait{600'000};  // for a batch at 1 Mbit/s
  std::unique_lock lock(mutex_);
  waiting_ = std::move(requests);
  ++request_;
  fail_unreachable();
  for (Duration wait = kFirstWait; !waiting_.empty() && wait < kLongestWait; wait *= 2) {
    for (auto& [node, request] : waiting_) {
      if (wait != kFirstWait && static_cast<wire::UploadStep>(request.step) == wire::UploadStep::Upload) continue;
      request.request = request_;
      context_.post([&leader = context_.leader, to = node, packet = message::make_packet(job_, 0, request)] { leader.send(to, packet); });
    }
    changed_.wait_for(lock, wait, [&] { return waiting_.empty(); });
  }
  for (const auto& [node, request] : std::exchange(waiting_, {})) replies_[node].error = "node '" + nodes_.at(node) + "' does not answer";
  return std::exchange(replies_, {});
}

void StoreCalls::on_reply(ClusterNodeId node, wire::UploadReply reply) {
  const std::scoped_lock lock(mutex_);
  if (reply.request != request_ || waiting_.erase(node) == 0) return;
  if (!reply.error.empty()) reply.error.insert(0, "node '" + nodes_.at(node) + "': ");
  replies_[node] = std::move(reply);
  changed_.notify_all();
}

void StoreCalls::set_nodes(std::map<ClusterNodeId, std::string> nodes) {
  const std::scoped_lock lock(mutex_);
  nodes_ = std::move(nodes);
  fail_unreachable();
  changed_.notify_all();
}

std::map<ClusterNodeId, std::string> StoreCalls::nodes() const {
  const std::scoped_lock lock(mutex_);
  return nodes_;
}

void StoreCalls::fail_unreachable() {
  for (const auto& [node, request] : waiting_) {
    if (!nodes_.contains(node)) replies_[node].error = "the connection to a node was lost during the upload";
  }
  std::erase_if(waiting_, [&](const auto& request) { return !nodes_.contains(request.first); });
}

}  // namespace weir::backup
