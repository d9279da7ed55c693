#include <weir/actors/change_watch.hpp>

#include <algorithm>
#include <utility>
#include <vector>

namespace weir {
namespace {

/// Returns the change as it was after its first `states` states.
api::ChangeInfo change_at(const api::ChangeInfo& change, std::size_t states) {
  if (states == change.states.size()) return change;
  api::ChangeInfo earlier{.id = change.id,
                          .what = change.what,
                          .asked_ms = change.asked_ms,
                          .token = change.token,
                          .notes = change.notes,
                          .details = change.details};
  earlier.states = change.states;
  earlier.states.resize(states);
  earlier.status = earlier.states.back();
  return earlier;
}

/// A list that lacks a change and has no newer one may be from a leader that was deposed and does not know it yet.
bool has_forgotten(const api::ChangeList& list, std::uint64_t change) {
  const auto& changes = list.changes;
  return !changes.empty() && changes.front().id > change && std::ranges::find(changes, change, &api::ChangeInfo::id) == changes.end();
}

}  // namespace

void ChangeWatch::change(const admin::Change& change, AdminReply<api::ChangeInfo> reply) {
  if (change.request.dry_run) return service_.change(change, std::move(reply));
  service_.change(change, follow(change.job, change.detach ? Until::Accepted : Until::Over, std::move(reply)));
}

void ChangeWatch::withdraw(const admin::Withdraw& withdraw, AdminReply<api::ChangeInfo> reply) {
  service_.withdraw(withdraw, follow(withdraw.job, withdraw.detach ? Until::Accepted : Until::Over, std::move(reply)));
}

AdminReply<api::ChangeInfo> ChangeWatch::follow(JobId job, Until until, AdminReply<api::ChangeInfo> reply) {
  return [this, job, until, reply = std::move(reply)](const AdminResult<api::ChangeInfo>& accepted) {
    if (!accepted) return reply(accepted);
    Watched& watched = jobs_[job];
    if (until == Until::Over) watched.waiting.emplace(accepted->id, reply);
    notify(job, watched, *accepted);
    if (until == Until::Accepted) reply(accepted);
    forget_unwatched();
    look(job);  // the change may have progressed before it was watched
  };
}

void ChangeWatch::subscribe(JobId job, Subscriber subscriber, AdminReply<api::ChangeList> reply) {
  const std::uint64_t id = subscriber.id;
  jobs_[job].subscriptions.try_emplace(id, Subscription{std::move(subscriber)});
  service_.list({job}, [this, job, id, reply = std::move(reply)](const AdminResult<api::ChangeList>& list) {
    auto& subscriptions = jobs_[job].subscriptions;
    const auto found = subscriptions.find(id);
    if (found != subscriptions.end() && !std::exchange(found->second.started, true)) {
      if (!list) subscriptions.erase(found);
      else
        for (const api::ChangeInfo& change : list->changes) found->second.sent[change.id] = change.states.size();
    }
    forget_unwatched();
    reply(list);
  });
}

void ChangeWatch::unsubscribe(JobId job, std::uint64_t subscriber) {
  jobs_[job].subscriptions.erase(subscriber);
  forget_unwatched();
}

void ChangeWatch::drop(std::uint64_t subscriber) {
  for (auto& [job, watched] : jobs_) watched.subscriptions.erase(subscriber);
  forget_unwatched();
}

void ChangeWatch::end_subscriptions(const std::string& why) {
  for (auto& [job, watched] : jobs_) {
    for (const auto& [id, subscription] : std::exchange(watched.subscriptions, {})) subscription.subscriber.ended({why, job});
  }
  forget_unwatched();
}

void ChangeWatch::look(JobId job) {
  const auto found = jobs_.find(job);
  if (found == jobs_.end()) return;
  const bool under_way = found->second.looking != Watched::Looking::No;
  found->second.looking = under_way ? Watched::Looking::Again : Watched::Looking::Once;
  if (!under_way) service_.list({job}, [this, job](const AdminResult<api::ChangeList>& list) { on_list(job, list); });
}

void ChangeWatch::poll() {
  constexpr std::uint64_t kPollsWhileIdle = 10;
  const bool all = ++polls_ % kPollsWhileIdle == 0;
  std::vector<JobId> due;
  for (const auto& [job, watched] : jobs_) {
    if (watched.looking == Watched::Looking::No && (all || watched.changing || !watched.waiting.empty())) due.push_back(job);
  }
  for (const JobId job : due) look(job);
}

void ChangeWatch::on_list(JobId job, const AdminResult<api::ChangeList>& list) {
  Watched& watched = jobs_.at(job);
  if (list) notify(job, watched, *list);
  else fail(job, watched, list.error());
  const bool again = std::exchange(watched.looking, Watched::Looking::No) == Watched::Looking::Again;
  forget_unwatched();
  if (again) look(job);
}

void ChangeWatch::notify(JobId job, Watched& watched, const api::ChangeInfo& change) {
  for (auto& [id, subscription] : watched.subscriptions) {
    if (!subscription.started) continue;
    std::size_t& sent = subscription.sent[change.id];
    while (sent < change.states.size()) subscription.subscriber.entered({change_at(change, ++sent), job});
  }
  if (!change.ended_ms) return;
  while (const auto waiter = watched.waiting.extract(change.id)) waiter.mapped()(change);
}

void ChangeWatch::notify(JobId job, Watched& watched, const api::ChangeList& list) {
  std::for_each(list.changes.rbegin(), list.changes.rend(), [&](const api::ChangeInfo& change) { notify(job, watched, change); });
  watched.changing = std::ranges::any_of(list.changes, [](const api::ChangeInfo& change) { return !change.ended_ms; });
  for (auto& [id, subscription] : watched.subscriptions) {
    std::erase_if(subscription.sent, [&](const auto& entry) { return has_forgotten(list, entry.first); });
  }
  std::erase_if(watched.waiting, [&](const auto& waiter) {
    if (!has_forgotten(list, waiter.first)) return false;
    waiter.second(admin::Refusal{{"change " + std::to_string(waiter.first) + " has ended, and its outcome is no longer recorded"},
                                 admin::Refusal::Kind::Unknown});
    return true;
  });
}

/// Subscriptions survive a period without a leader, because they miss no states during it.
void ChangeWatch::fail(JobId job, Watched& watched, const admin::Refusal& refusal) {
  using Kind = admin::Refusal::Kind;
  for (const auto& [change, reply] : std::exchange(watched.waiting, {})) {
    reply(admin::Refusal{{"change " + std::to_string(change) + " was accepted, but its outcome is not known: " + refusal.message},
                         Kind::Unknown});
  }
  if (refusal.kind == Kind::Unavailable || refusal.kind == Kind::Unknown) return;
  for (const auto& [id, subscription] : std::exchange(watched.subscriptions, {})) subscription.subscriber.ended({refusal.message, job});
}

void ChangeWatch::forget_unwatched() {
  std::erase_if(jobs_, [](const auto& entry) {
    const Watched& watched = entry.second;
    return watched.subscriptions.empty() && watched.waiting.empty() && watched.looking == Watched::Looking::No;
  });
}

}  // namespace weir
