// The shell of the admin actor, and AdminRuntime, which spawns it and sends it requests.
#include <weir/actors/admin_actor.hpp>

#include <map>
#include <mutex>
#include <set>
#include <utility>

#include <caf/all.hpp>

#include <weir/actors/admin_runtime.hpp>
#include <weir/actors/change_watch.hpp>
#include <weir/base/exception_text.hpp>
#include <weir/record/error_records.hpp>
#include <weir/wire/message.hpp>

namespace weir::admin {

// The messages that only Weir itself sends.
struct Propose {
  command::ChangeJob change;
};
struct Changed {
  JobId job = 0;
};
struct Continue {
  std::function<void()> work;
};
struct Poll {};

}  // namespace weir::admin

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::admin::Propose)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::admin::Changed)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::admin::Continue)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::admin::Poll)

namespace weir {
namespace {

using WholeAdminActor = AdminActor::extend<caf::replies_to<admin::Propose>::with<api::ChangeInfo>, caf::reacts_to<admin::Changed>,
                                           caf::reacts_to<admin::Continue>, caf::reacts_to<admin::Poll>>;

constexpr caf::atom_value kRefusalCategory = caf::atom("weir_admin");
constexpr const char* kAdminEnded = "the admin actor has ended";

caf::error error_of(const admin::Refusal& refusal) {
  return {static_cast<std::uint8_t>(refusal.kind), kRefusalCategory, caf::make_message(refusal.message, wire::encode(*refusal.details))};
}

class AdminShell {
 public:
  template <class T>
  using Answer = caf::typed_response_promise<T>;

  AdminShell(WholeAdminActor::pointer self, AdminService& service, AdminActorOptions options)
      : self_(self), service_(service), options_(std::move(options)), watch_(service) {}

  /// The one catch site: a bug must not end the actor, on which all changes depend.
  template <class Act>
  void guarded(Act&& act) {
    try {
      act();
    } catch (...) {
      options_.warn("the admin actor dropped a message: " + current_exception_text());
    }
    if (options_.poll && watch_.is_watching() && !std::exchange(poll_is_due_, true))
      self_->delayed_send(self_, *options_.poll, admin::Poll{});
  }

  Answer<api::ChangeInfo> on_change(admin::Change change) {
    change.job = job_or_default(change.job);
    return answer<api::ChangeInfo>([&](const auto& reply) { watch_.change(change, reply); });
  }
  Answer<api::ChangeInfo> on_withdraw(admin::Withdraw withdraw) {
    withdraw.job = job_or_default(withdraw.job);
    return answer<api::ChangeInfo>([&](const auto& reply) { watch_.withdraw(withdraw, reply); });
  }
  Answer<api::ChangeList> on_list(const admin::List& list) {
    return answer<api::ChangeList>([&](const auto& reply) { service_.list({job_or_default(list.job)}, reply); });
  }
  Answer<api::ChangeInfo> on_propose(const admin::Propose& propose) {
    return answer<api::ChangeInfo>([&](const auto& reply) { service_.propose(propose.change, reply); });
  }

  Answer<api::ChangeList> on_subscribe(const admin::Subscribe& subscribe) {
    const auto sender = caf::actor_cast<caf::actor>(self_->current_sender());  // a promise takes it out of the message
    return answer<api::ChangeList>([&](const auto& reply) {
      if (!sender) return reply(admin::Refusal{{"a subscription needs a sender; send it from an actor"}});
      if (monitored_.insert(sender.id()).second) self_->monitor(sender);
      const auto tell = [sender](auto news) { caf::anon_send(sender, std::move(news)); };
      watch_.subscribe(job_or_default(subscribe.job), {sender.id(), tell, tell}, reply);
    });
  }
  void on_unsubscribe(const admin::Unsubscribe& unsubscribe) {
    if (const auto& sender = self_->current_sender()) watch_.unsubscribe(job_or_default(unsubscribe.job), sender->id());
  }
  void on_down(const caf::down_msg& down) {
    monitored_.erase(down.source.id());
    watch_.drop(down.source.id());
  }

  void on_changed(const admin::Changed& changed) { watch_.look(changed.job); }
  void on_poll() {
    poll_is_due_ = false;
    watch_.poll();
  }

  /// Replies to all pending requests first, because CAF would leave them unanswered.
  void on_exit(const caf::exit_msg& exit) {
    if (!exit.reason) return;  // a linked actor has exited normally
    watch_.end_subscriptions(kAdminEnded);
    const admin::Refusal ended{{std::string(kAdminEnded) + " before it answered"}, admin::Refusal::Kind::Unknown};
    for (auto& [number, promise] : std::exchange(open_, {})) promise.deliver(error_of(ended));
    self_->quit(exit.reason);
  }

 private:
  /// Gives `act` the reply to the current request, for now or later. The promise stays here, so a reply may be copied to any thread.
  template <class T, class Act>
  Answer<T> answer(Act&& act) {
    auto promise = self_->make_response_promise<T>();
    const std::uint64_t number = ++last_request_;
    open_.emplace(number, static_cast<caf::response_promise&>(promise));
    const AdminReply<T> reply = [this, number](AdminResult<T> result) {
      auto request = open_.extract(number);
      if (request.empty()) return;
      if (result) request.mapped().deliver(std::move(*result));
      else request.mapped().deliver(error_of(result.error()));
    };
    guarded([&] { act(reply); });
    return promise;
  }

  JobId job_or_default(JobId job) const { return job == 0 ? options_.job : job; }

  WholeAdminActor::pointer self_;
  AdminService& service_;
  AdminActorOptions options_;
  ChangeWatch watch_;
  std::map<std::uint64_t, caf::response_promise> open_;
  std::uint64_t last_request_ = 0;
  std::set<caf::actor_id> monitored_;
  bool poll_is_due_ = false;
};

WholeAdminActor::behavior_type admin_behavior(WholeAdminActor::pointer self, AdminService* service, AdminActorOptions options) {
  // Owned by the handlers; gone when the actor is.
  const auto shell = std::make_shared<AdminShell>(self, *service, std::move(options));
  self->set_down_handler([shell](const caf::down_msg& down) { shell->guarded([&] { shell->on_down(down); }); });
  // A client that sent a message without asking for its answer bounces the answer as an error, at which CAF would end this actor.
  self->set_error_handler([](caf::error&) {});
  self->set_exit_handler([shell](const caf::exit_msg& exit) { shell->on_exit(exit); });
  return {
      [shell](const admin::Change& change) { return shell->on_change(change); },
      [shell](const admin::Withdraw& withdraw) { return shell->on_withdraw(withdraw); },
      [shell](const admin::List& list) { return shell->on_list(list); },
      [shell](const admin::Subscribe& subscribe) { return shell->on_subscribe(subscribe); },
      [shell](const admin::Unsubscribe& unsubscribe) { shell->guarded([&] { shell->on_unsubscribe(unsubscribe); }); },
      [shell](const admin::Propose& propose) { return shell->on_propose(propose); },
      [shell](const admin::Changed& changed) { shell->guarded([&] { shell->on_changed(changed); }); },
      [shell](const admin::Continue& next) { shell->guarded(next.work); },
      [shell](const admin::Poll&) { shell->guarded([&] { shell->on_poll(); }); },
  };
}

caf::actor_system_config& with_one_thread(caf::actor_system_config& config) {
  config.set("scheduler.max-threads", std::size_t{1});
  config.set("scheduler.policy", caf::atom("sharing"));  // its thread sleeps while there is nothing to do
  return config;
}

}  // namespace

admin::Refusal admin::refusal_of(const caf::error& error) {
  if (error.category() == kRefusalCategory) {
    const ErrorDetails details = wire::decode<ErrorDetails>(error.context().get_as<std::string>(1)).or_throw();
    return {{error.context().get_as<std::string>(0), details}, static_cast<Refusal::Kind>(error.code())};
  }
  if (error == caf::sec::request_timeout) return {{"the admin actor did not answer in time"}, Refusal::Kind::Unknown};
  const bool gone = error == caf::sec::request_receiver_down || error == caf::exit_reason::user_shutdown;
  return {{gone ? kAdminEnded : "the admin actor did not answer: " + to_string(error)}, Refusal::Kind::Unknown};
}

/// The lock is held while a message is sent, so that none is on its way into an actor system that is being destroyed.
struct AdminRuntime::Door {
  std::mutex mutex;
  WholeAdminActor actor;

  template <class Message>
  void send(Message message) {
    const std::lock_guard lock(mutex);
    if (actor) caf::anon_send(actor, std::move(message));
  }

  /// Each request has an actor of its own, which ends with the answer.
  template <class Message, class T>
  void request(Message message, AdminReply<T> reply) {
    std::unique_lock lock(mutex);
    if (!actor) {
      lock.unlock();
      return reply(admin::Refusal{{kAdminEnded}, admin::Refusal::Kind::Unavailable});
    }
    // CAF 0.17 dereferences a null pointer when it spawns a function without arguments.
    auto ask = [to = actor, reply = std::move(reply)](caf::event_based_actor* self, const Message& question) {
      self->request(to, caf::infinite, question)
          .then([reply](T& answer) { reply(std::move(answer)); }, [reply](const caf::error& error) { reply(admin::refusal_of(error)); });
    };
    actor->home_system().spawn(std::move(ask), std::move(message));
  }
};

struct AdminRuntime::OwnSystem {
  caf::actor_system_config config;
  caf::actor_system system{with_one_thread(config)};
};

AdminActor handle_of(const AdminRuntime& runtime) {
  const std::lock_guard lock(runtime.door().mutex);
  return runtime.door().actor;
}

AdminRuntime::AdminRuntime() : door_(std::make_shared<Door>()) {}

AdminRuntime::~AdminRuntime() { stop(); }

void AdminRuntime::start(AdminService& service, AdminActorOptions options) {
  if (options.system == nullptr) own_system_ = std::make_unique<OwnSystem>();
  caf::actor_system& system = own_system_ ? own_system_->system : *options.system;
  const auto ended = std::make_shared<std::promise<void>>();  // shared with the actor
  ended_ = ended->get_future();
  const std::lock_guard lock(door_->mutex);
  door_->actor = system.spawn(admin_behavior, &service, std::move(options));
  door_->actor->attach_functor([ended] { ended->set_value(); });
}

void AdminRuntime::stop() {
  std::unique_lock lock(door_->mutex);
  if (!door_->actor) return;
  caf::anon_send_exit(std::exchange(door_->actor, nullptr), caf::exit_reason::user_shutdown);
  lock.unlock();
  ended_.wait();
}

AdminPost AdminRuntime::post() const {
  return [door = door_](std::function<void()> work) { door->send(admin::Continue{std::move(work)}); };
}

void AdminRuntime::changed(JobId job) { door_->send(admin::Changed{job}); }

void AdminRuntime::change(const admin::Change& change, AdminReply<api::ChangeInfo> reply) { door_->request(change, std::move(reply)); }

void AdminRuntime::withdraw(const admin::Withdraw& withdraw, AdminReply<api::ChangeInfo> reply) {
  door_->request(withdraw, std::move(reply));
}

void AdminRuntime::list(const admin::List& list, AdminReply<api::ChangeList> reply) { door_->request(list, std::move(reply)); }

void AdminRuntime::propose(const command::ChangeJob& change, AdminReply<api::ChangeInfo> reply) {
  door_->request(admin::Propose{change}, std::move(reply));
}

}  // namespace weir
