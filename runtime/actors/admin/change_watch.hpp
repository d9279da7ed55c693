// Tracks changes for the admin actor's clients: it replies to a request when its change ends, and notifies subscribers of each state. A
// change lists all states that it has entered, so the watch misses none, however rarely it polls and whichever leader it asks.
//
// Runs on the admin actor's thread. The service must outlive it, reply on that thread, and answer list requests in order.
#pragma once

#include <cstdint>
#include <functional>
#include <map>

#include <weir/actors/admin_service.hpp>

namespace weir {

class ChangeWatch {
 public:
  struct Subscriber {
    std::uint64_t id = 0;
    std::function<void(admin::StateEntered)> entered;
    std::function<void(admin::SubscriptionEnded)> ended;
  };

  explicit ChangeWatch(AdminService& service) : service_(service) {}
  ChangeWatch(const ChangeWatch&) = delete;
  ChangeWatch& operator=(const ChangeWatch&) = delete;

  void change(const admin::Change& change, AdminReply<api::ChangeInfo> reply);
  void withdraw(const admin::Withdraw& withdraw, AdminReply<api::ChangeInfo> reply);
  void subscribe(JobId job, Subscriber subscriber, AdminReply<api::ChangeList> reply);
  void unsubscribe(JobId job, std::uint64_t subscriber);
  /// Removes all subscriptions of a subscriber that has terminated.
  void drop(std::uint64_t subscriber);
  void end_subscriptions(const std::string& why);

  /// Refreshes the job's changes, because one may have entered a new state.
  void look(JobId job);
  /// For a service without notifications: each call refreshes the jobs with a pending change, and every tenth call refreshes all jobs.
  void poll();
  /// True if any request or subscription is open.
  bool is_watching() const { return !jobs_.empty(); }

 private:
  struct Subscription {
    Subscriber subscriber;
    bool started = false;                            // the initial list has been sent
    std::map<std::uint64_t, std::size_t> sent = {};  // by change: the number of states sent
  };
  struct Watched {
    std::map<std::uint64_t, Subscription> subscriptions;                // by subscriber
    std::multimap<std::uint64_t, AdminReply<api::ChangeInfo>> waiting;  // by change
    bool changing = false;                                              // a change was pending at the last refresh
    enum class Looking : std::uint8_t { No, Once, Again } looking = Looking::No;
  };
  enum class Until : std::uint8_t { Accepted, Over };

  AdminReply<api::ChangeInfo> follow(JobId job, Until until, AdminReply<api::ChangeInfo> reply);
  void on_list(JobId job, const AdminResult<api::ChangeList>& list);
  static void notify(JobId job, Watched& watched, const api::ChangeInfo& change);
  static void notify(JobId job, Watched& watched, const api::ChangeList& list);
  static void fail(JobId job, Watched& watched, const admin::Refusal& refusal);
  void forget_unwatched();

  AdminService& service_;
  std::map<JobId, Watched> jobs_;
  std::uint64_t polls_ = 0;
};

}  // namespace weir
