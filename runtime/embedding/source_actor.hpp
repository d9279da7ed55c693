// An actor in front of an Inlet, for producers that are actors; see actor_protocol.hpp. It never blocks: a request that must wait is kept
// as a promise. It does not know its producers, so the job simply continues if one dies, and a successor asks for the position.
#pragma once

#include <list>

#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>

#include <weir/embedding/actor_protocol.hpp>
#include <weir/embedding/inlet.hpp>

namespace weir {
namespace detail {

using RetryAtom = caf::atom_constant<caf::atom("retry")>;
template <class T>
using InletActorHandle = SourceActor<T>::template extend<caf::reacts_to<RetryAtom>>;

template <class T>
class InletActor final : public InletActorHandle<T>::base {
 public:
  InletActor(caf::actor_config& config, const Inlet<T>& inlet) : InletActorHandle<T>::base(config), inlet_(inlet) {}

  InletActorHandle<T>::behavior_type make_behavior() override {
    return {[this](PositionAtom) { return enqueue(pushes_, {}); },
            [this](PushAtom, std::uint64_t first, RecordList<T>& list) { return enqueue(pushes_, {first, std::move(list.records)}); },
            [this](DurableAtom, std::uint64_t number) { return enqueue(acknowledgements_, {number}); }, [this](RetryAtom) { serve(); }};
  }
  void on_exit() override {
    queue_->watch(this, nullptr);
    for (auto* waiting : {&pushes_, &acknowledgements_}) {
      for (Request& request : std::exchange(*waiting, {})) request.promise.deliver(caf::error(caf::sec::request_receiver_down));
    }
  }

 private:
  static constexpr std::size_t kMostWaitingPushes = 1024;

  struct Request {
    std::uint64_t number = kNextRecord;
    std::vector<T> records = {};
    caf::response_promise promise = {};
  };
  using Answer = std::optional<std::uint64_t>;

  caf::result<std::uint64_t> enqueue(std::list<Request>& waiting, Request request) {
    if (!request.records.empty() && pushes_.size() >= kMostWaitingPushes)
      return actor_error("1,024 pushes are waiting; await their replies");
    request.promise = this->caf::local_actor::make_response_promise();
    // Acknowledgements are sorted, so that only the first needs to be examined.
    auto place = waiting.end();
    while (&waiting == &acknowledgements_ && place != waiting.begin() && std::prev(place)->number > request.number) --place;
    waiting.insert(place, std::move(request));
    serve();
    return caf::delegated<std::uint64_t>();
  }

  /// Watches the inlet before it looks at it, so that no change is missed.
  void serve() {
    queue_->watch(this, [self = InletActorHandle<T>(this)] { caf::anon_send(self, RetryAtom::value); });
    serve(pushes_, &InletActor::try_push);
    serve(acknowledgements_, &InletActor::try_acknowledge);
    if (pushes_.empty() && acknowledgements_.empty()) queue_->watch(this, nullptr);
  }

  void serve(std::list<Request>& waiting, Answer (InletActor::*attempt)(const Request&, const InletQueue::Status&)) {
    for (; !waiting.empty(); waiting.pop_front()) {
      const InletQueue::Status status = queue_->status();
      if (!status.is_open && status.end.empty()) return;
      try {
        const Answer answer = (this->*attempt)(waiting.front(), status);
        if (!answer) return;
        waiting.front().promise.deliver(*answer);
      } catch (const Failure& failure) {
        waiting.front().promise.deliver(actor_error(failure.what()));
      }
    }
  }

  Answer try_push(const Request& push, const InletQueue::Status& status) {
    if (!status.end.empty()) throw Failure(status.end);
    const std::uint64_t next = status.accepted + 1;
    if (push.number > next) throw Failure("the next record is number " + std::to_string(next) + ", not " + std::to_string(push.number));
    const std::size_t repeated = push.number == kNextRecord ? 0 : next - push.number;
    return repeated >= push.records.size() ? status.accepted : inlet_.try_push_all(std::span(push.records).subspan(repeated));
  }

  Answer try_acknowledge(const Request& request, const InletQueue::Status& status) {
    if (status.durable >= request.number) return status.durable;
    if (!status.end.empty()) throw Failure(status.end);
    if (request.number <= status.accepted || pushes_.empty()) queue_->request_durable(request.number);
    return std::nullopt;
  }

  Inlet<T> inlet_;
  InletQueue* queue_ = inlet_.job_listener().get();
  std::list<Request> pushes_;  // a request for the position counts as an empty push
  std::list<Request> acknowledgements_;
};

}  // namespace detail

/// Spawns the actor, which lives while a handle refers to it. The middleman can publish it; like any published actor, it then needs an exit
/// message before its actor system can end.
template <class T>
SourceActor<T> source_actor(caf::actor_system& system, const Inlet<T>& inlet) {
  return system.spawn<detail::InletActor<T>>(inlet);
}

}  // namespace weir
