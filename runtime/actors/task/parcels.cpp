#include <weir/actors/parcels.hpp>

#include <algorithm>
#include <utility>

#include <caf/event_based_actor.hpp>

#include <weir/actors/bounded_stream.hpp>
#include <weir/actors/hang_guard.hpp>
#include <weir/actors/link_actor.hpp>
#include <weir/base/exception_text.hpp>
#include <weir/base/text.hpp>

namespace weir {
namespace {

constexpr std::ptrdiff_t kBatches = CreditOptions().window / 2;  // of a channel: the receiver works on them while the sender makes as many
constexpr std::size_t kElements = 64;                            // where every record moves the watermark
constexpr std::size_t kLargestBatch = BoundedStream::kLongestMessage - (1 << 20);  // bytes; the rest of the message is short

}  // namespace

void Parcels::connect(std::shared_ptr<const std::vector<message::TaskPeer>> peers, const TaskActorOptions& options) {
  peers_ = std::move(peers);
  plan_ = options.plan;
  attempt_ = options.attempt;
}

/// The sender encodes, since links and the middleman have all channels to serve. A message that is too long would break the connection,
/// in each attempt anew.
void Parcels::send(const ChannelEnd& receiver, Element element) {
  const message::TaskPeer& peer = (*peers_)[receiver.task];
  if (!peer.remote) return add(peer.actor, message::Delivery{receiver.channel, std::move(element)});
  wire::EncodedItem item = wire::encode_element(receiver.task, receiver.channel, element, steady_ns());
  if (item.blob.size() <= kLargestBatch) return add(peer.actor, std::move(item));
  throw Failure("a batch for '" + plan_->task_name(receiver.task) + "' has " + bytes_text(item.blob.size()) + ", and at most " +
                bytes_text(kLargestBatch) + " can be sent to another worker at once: make its records smaller");
}

void Parcels::grant(const ChannelEnd& sender, const Grant& grant) {
  const message::TaskPeer& peer = (*peers_)[sender.task];
  if (peer.remote) return add(peer.actor, wire::encode_credit(sender.task, sender.edge, sender.channel, grant));
  self_->send(peer.actor, message::Credit{sender.edge, sender.channel, grant, attempt_});
}

void Parcels::add(const caf::actor& task, message::Delivery delivery) {
  ForTask& parcel = tasks_[task];
  const message::Delivery& added = parcel.emplace_back(std::move(delivery));
  const auto has_its_credit = [&](const message::Delivery& one) { return one.channel == added.channel && is_batch(one.element); };
  const bool may_wait =
      is_batch(added.element) ? std::ranges::count_if(parcel, has_its_credit) < kBatches : std::holds_alternative<Watermark>(added.element);
  if (!may_wait || parcel.size() == kElements) hand_over(task, parcel);
}

void Parcels::add(const caf::actor& link, wire::EncodedItem item) {
  ForLink& parcel = links_[link];
  parcel.bytes += item.size_bytes();
  parcel.items.push_back(std::move(item));
  if (parcel.bytes >= kLeastFrame) hand_over(link, parcel);
}

void Parcels::hand_over() {
  for (auto& [task, parcel] : std::exchange(tasks_, {})) hand_over(task, parcel);
  for (auto& [link, parcel] : std::exchange(links_, {})) hand_over(link, parcel);
}

void Parcels::hand_over(const caf::actor& task, ForTask& parcel) {
  if (!parcel.empty()) self_->send(task, message::Deliver{std::make_shared<ForTask>(std::exchange(parcel, {})), attempt_});
}

void Parcels::hand_over(const caf::actor& link, ForLink& parcel) {
  if (parcel.items.empty()) return;
  self_->send(link, message::Outgoing{std::make_shared<std::vector<wire::EncodedItem>>(std::exchange(parcel, {}).items)});
}

}  // namespace weir
