#include <weir/actors/combiner_actor.hpp>

#include <weir/actors/guarded_handlers.hpp>
#include <weir/actors/parcels.hpp>
#include <weir/dataflow/combiner.hpp>

namespace weir {
namespace {

class CombinerShell {
 public:
  CombinerShell(caf::event_based_actor* self, std::uint32_t end, std::uint32_t per_thread, TaskActorOptions options)
      : self_(self),
        end_(end),
        options_(std::move(options)),
        wiring_(options_.exchange->wiring.ends[end]),
        combiner_({static_cast<std::uint32_t>(wiring_.senders.size()), static_cast<std::uint32_t>(wiring_.receivers[0].size()),
                   options_.plan->vertices[wiring_.vertex].idle_together, per_thread},
                  options_.task,
                  {[this](std::uint32_t receiver, Element element) { parcels_.send(wiring_.receivers[0][receiver], std::move(element)); },
                   [this](std::uint32_t sender, const Grant& grant) { parcels_.grant(wiring_.senders[sender], grant); }}) {}

  template <class Act>
  void guarded(const Act& act) {
    if (has_failed_) return;
    try {
      act();
    } catch (...) {
      has_failed_ = true;
      self_->send(first_sender_, message::CombinerFailed{std::current_exception()});
    }
  }

  void on_connect(const message::ConnectCombiner& connect) {
    first_sender_ = (*connect.peers)[options_.number].actor;
    parcels_.connect(connect.peers, options_);
  }

  void on_deliver(const message::Deliver& deliver) {
    for (auto& [sender, element] : *deliver.parcel) combiner_.on_element(sender, std::move(element));
    schedule();
  }

  void on_credit(const message::Credit& credit) {
    if (credit.channel >= wiring_.receivers[0].size())
      throw Failure("credit for a channel that does not exist: " + std::to_string(credit.channel));
    combiner_.on_grant(credit.channel, credit.grant);
    if (is_blocked_) schedule();
  }

  void on_abandon(const message::Abandon& abandon) {
    combiner_.on_abandoned(abandon.checkpoint);
    schedule();
  }

  void on_wake(const message::Wake& /*wake*/) {
    has_alarm_ = false;
    schedule();
  }

  void on_run(const message::Run& /*run*/) {
    is_scheduled_ = false;
    const std::optional<std::int64_t> next_ns = combiner_.run(steady_ns());
    parcels_.hand_over();
    const std::optional<std::uint32_t> blocking = combiner_.blocking_receiver();
    is_blocked_ = blocking.has_value();
    if (blocking) options_.exchange->blocking_receivers[end_].store(*blocking, std::memory_order_relaxed);
    if (!next_ns || std::exchange(has_alarm_, true)) return;
    self_->delayed_send(self_, std::chrono::nanoseconds(std::max<std::int64_t>(0, *next_ns - steady_ns())), message::Wake{});
  }

 private:
  /// The run follows all messages that have arrived by now.
  void schedule() {
    if (!std::exchange(is_scheduled_, true)) self_->send(self_, message::Run{});
  }

  caf::event_based_actor* self_;
  std::uint32_t end_;
  TaskActorOptions options_;
  const TaskWiring& wiring_;
  Parcels parcels_{self_};
  Combiner combiner_;
  caf::actor first_sender_;
  bool is_scheduled_ = false;
  bool is_blocked_ = false;
  bool has_alarm_ = false;
  bool has_failed_ = false;
};

}  // namespace

caf::behavior combiner_actor(caf::event_based_actor* self, std::uint32_t end, std::uint32_t per_thread, TaskActorOptions options) {
  const auto shell = std::make_shared<CombinerShell>(self, end, per_thread, std::move(options));  // owned by the handlers
  return guarded_handlers(shell, &CombinerShell::on_credit, &CombinerShell::on_deliver, &CombinerShell::on_run, &CombinerShell::on_wake,
                          &CombinerShell::on_abandon, &CombinerShell::on_connect);
}

}  // namespace weir
