#include <weir/embedding/actor_target.hpp>

#include <atomic>
#include <future>
#include <mutex>

#include <weir/base/exception_text.hpp>
#include <weir/base/text.hpp>
#include <weir/dataflow/wait_scope.hpp>

namespace weir {

struct ActorTarget::Shared {
  Shared(caf::actor_system& its_system, Lookup its_lookup, Duration its_timeout)
      : system(its_system), lookup(std::move(its_lookup)), timeout(its_timeout) {}

  caf::actor receiver() {
    const std::lock_guard lock(mutex);
    if (has_failed.exchange(false)) found = nullptr;
    if (!found) found = lookup();
    if (!found) throw Failure("the actor cannot be found");
    return found;
  }

  caf::actor_system& system;
  Lookup lookup;
  Duration timeout;
  std::mutex mutex;
  caf::actor found;
  std::atomic<bool> has_failed = false;
};

/// Makes one request. It monitors the receiver, since CAF does not fail the requests to a node whose connection is lost.
class ActorTarget::Requester final : public caf::event_based_actor {
 public:
  Requester(caf::actor_config& config, std::shared_ptr<Shared> target, caf::actor receiver, Request request)
      : caf::event_based_actor(config), target_(std::move(target)), receiver_(std::move(receiver)), request_(std::move(request)) {}

  /// CAF's request() would need the type of the reply at compile time.
  caf::behavior make_behavior() override {
    set_down_handler(
        [this](const caf::down_msg& down) { fail("the actor has ended" + (down.reason ? ": " + system().render(down.reason) : "")); });
    monitor(receiver_);
    const caf::message_id id = new_request_id(caf::message_priority::normal);
    const caf::message_handler handlers = request_.accept.or_else([this](const caf::error& error) { on_error(error); });
    add_multiplexed_response_handler(id.response_id(), caf::behavior(handlers));
    request_response_timeout(caf::duration(target_->timeout), id);
    receiver_->enqueue(ctrl(), id, std::move(request_.message), context());
    return {};
  }
  void on_exit() override {
    demonitor(receiver_);
    receiver_ = nullptr;
  }

 private:
  void on_error(const caf::error& error) {
    if (error == caf::sec::request_timeout) fail("the actor has not replied within " + to_text(target_->timeout));
    else fail("the request to the actor has failed: " + system().render(error));
  }

  void fail(const std::string& reason) {
    target_->has_failed = true;
    request_.fail(reason);
    quit();
  }

  std::shared_ptr<Shared> target_;
  caf::actor receiver_;
  Request request_;
};

ActorTarget::ActorTarget(caf::actor_system& system, Lookup lookup, Duration timeout)
    : shared_(std::make_shared<Shared>(system, std::move(lookup), timeout)) {}

void ActorTarget::send(Request request) const {
  caf::actor receiver;
  try {
    receiver = shared_->receiver();
  } catch (...) {  // the user's lookup runs here
    return request.fail(current_exception_text());
  }
  shared_->system.spawn<Requester>(shared_, std::move(receiver), std::move(request));
}

void ActorTarget::call(caf::message message) const {
  const auto failure = std::make_shared<std::promise<std::string>>();  // shared with the requester
  const caf::message_handler accept([failure] { failure->set_value(""); });
  send({std::move(message), accept, [failure](const std::string& reason) { failure->set_value(reason); }});
  const WaitScope waiting(SleepCause::Server);
  if (const std::string reason = failure->get_future().get(); !reason.empty()) throw Failure(reason);
}

}  // namespace weir
