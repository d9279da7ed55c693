// Follows changes for the admin actor's clients: it answers a request once its change is over, and tells subscribers each state. A change
// carries all states that it has entered, so the watch misses none however seldom it looks, and whichever leader it asks.
//
// A plain class on the admin actor's thread. The service outlives it, replies on that thread, and answers lists in the order asked.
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
  /// The subscriber has ended.
  void drop(std::uint64_t subscriber);
  void end_subscriptions(const std::string& why);

  /// A change of the job may have entered a state.
  void look(JobId job);
  /// For a service that does not say when to look: each call looks at the jobs with a pending change, and every tenth at all.
  void poll();
  /// Whether anybody waits or subscribes.
  bool is_watching() const { return !jobs_.empty(); }

 private:
  struct Subscription {
    Subscriber subscriber;
    bool started = false;                            // it has been given the changes so far
    std::map<std::uint64_t, std::size_t> told = {};  // by change: how many of its states
  };
  struct Watched {
    std::map<std::uint64_t, Subscription> subscriptions;                // by subscriber
    std::multimap<std::uint64_t, AdminReply<api::ChangeInfo>> waiting;  // by change
    bool changing = false;                                              // a change was pending at the last look
    enum class Looking : std::uint8_t { No, Once, Again } looking = Looking::No;
  };
  enum class Until : std::uint8_t { Accepted, Over };

  AdminReply<api::ChangeInfo> follow(JobId job, Until until, AdminReply<api::ChangeInfo> reply);
  void on_list(JobId job, const AdminResult<api::ChangeList>& list);
  static void tell(JobId job, Watched& watched, const api::ChangeInfo& change);
  static void tell(JobId job, Watched& watched, const api::ChangeList& list);
  static void fail(JobId job, Watched& watched, const admin::Refusal& refusal);
  void forget_unwatched();

  AdminService& service_;
  std::map<JobId, Watched> jobs_;
  std::uint64_t polls_ = 0;
};

}  // namespace weir
