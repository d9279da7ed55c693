#include <weir/actors/admin_relay.hpp>

#include <algorithm>
#include <utility>

#include <caf/all.hpp>

#include <weir/actors/remote_messages.hpp>
#include <weir/base/http_status.hpp>
#include <weir/base/mapped.hpp>

namespace weir {
namespace {

constexpr const char* kLeaderLost =
    R"({"error":"the leader was lost before it answered, so it may have done this or not; look, and try again"})";

/// Of names and addresses, which have neither by rights.
std::string without_quotes(std::string text) {
  std::erase_if(text, [](char c) { return c == '"' || c == '\\' || static_cast<unsigned char>(c) < ' '; });
  return text;
}

/// It may be asked twice. A tap is a POST only for its body.
bool only_reads(const AdminCall& call) { return call.method == "GET" || call.path.ends_with("/tap"); }

}  // namespace

void AdminRelay::hold(std::shared_ptr<AdminCall> call, ProcessingTime now) {
  const auto is_read = [](const auto& entry) { return only_reads(*entry.second.held.call); };
  const auto oldest = std::ranges::find_if(asked_, is_read);
  const bool stalled = oldest != asked_.end() && oldest->second.since + kStalled <= now;
  if (stalled && std::cmp_greater_equal(std::ranges::count_if(asked_, is_read), kMostHeld)) return no_leader(*call);
  hold({std::move(call), now + kPatience});
}

void AdminRelay::on_leader(ClusterNodeId leader) {
  std::erase_if(asked_, [&](const auto& entry) {
    const bool again = entry.second.leader != leader && only_reads(*entry.second.held.call);
    if (again) held_.push_back(entry.second.held);  // in any number: they are passed on at once
    return again;
  });
}

void AdminRelay::hold(Held held) {
  if (held_.size() >= kMostHeld) return no_leader(*held.call);
  held_.push_back(std::move(held));
}

void AdminRelay::pass_to(ClusterNodeId leader, const caf::actor& actor, ProcessingTime now) {
  tick(now);
  for (Held& held : std::exchange(held_, {})) {
    const std::uint64_t number = ++last_request_;
    wire::AdminRequest request{number, held.call->method, held.call->path, held.call->body};
    if (!held.call->legacy_body.empty()) request.full_body = std::exchange(request.body, held.call->legacy_body);
    node_->send(actor, message::make_packet(0, 0, request));
    asked_.emplace(number, Asked{std::move(held), leader, now});
  }
}

std::vector<std::shared_ptr<AdminCall>> AdminRelay::take_held() { return mapped(std::exchange(held_, {}), &Held::call); }

void AdminRelay::on_reply(const wire::AdminReply& reply) {
  const auto found = asked_.find(reply.request);
  if (found == asked_.end()) return;
  const Held held = std::move(found->second.held);
  asked_.erase(found);
  const bool leads_no_more = reply.status == http::kUnavailable;  // which nobody else says: it has done nothing
  if (leads_no_more) hold(held);
  else held.call->answer(reply.status, reply.body);
}

void AdminRelay::on_gone(ClusterNodeId leader) {
  std::erase_if(asked_, [&](const auto& entry) {
    const Held& held = entry.second.held;
    if (entry.second.leader != leader) return false;
    if (only_reads(*held.call)) hold(held);
    else held.call->answer(http::kNoAnswer, kLeaderLost);
    return true;
  });
}

void AdminRelay::tick(ProcessingTime now) {
  std::erase_if(held_, [&](const Held& held) {
    if (now < held.until) return false;
    no_leader(*held.call);
    return true;
  });
  std::erase_if(asked_, [&](const auto& entry) {
    const Asked& asked = entry.second;
    if (!only_reads(*asked.held.call) || now < asked.held.until || now < asked.since + kStalled) return false;
    no_leader(*asked.held.call);
    return true;
  });
}

std::shared_ptr<AdminCall> AdminRelay::call_of(const wire::AdminRequest& request, const caf::actor& from) const {
  auto call = std::make_shared<AdminCall>(
      AdminCall{request.method, request.path, request.full_body.empty() ? request.body : request.full_body, {}});
  call->answer = [from, self = caf::actor_cast<caf::actor>(node_), number = request.request](std::uint32_t status, std::string body) {
    caf::send_as(self, from, message::make_packet(0, 0, wire::AdminReply{number, status, std::move(body)}));
  };
  return call;
}

void AdminRelay::no_leader(AdminCall& call) const {
  const std::string missing = without_quotes(who_is_missing_ ? who_is_missing_() : "");
  const std::string why = missing.empty() ? "; try again" : ": " + missing;
  call.answer(http::kUnavailable, R"({"error":"the cluster has no leader now)" + why + R"("})");
}

}  // namespace weir
