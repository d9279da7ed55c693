#include <weir/actors/parcels.hpp>

#include <algorithm>
#include <utility>

#include <caf/event_based_actor.hpp>

#include <weir/actors/link_actor.hpp>

namespace weir {
namespace {

constexpr std::ptrdiff_t kBatches = CreditOptions().window / 2;  // of a channel: the receiver works on them while the sender makes as many
constexpr std::size_t kElements = 64;                            // where every record moves the watermark

}  // namespace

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
  if (!parcel.empty()) self_->send(task, message::Deliver{std::make_shared<ForTask>(std::exchange(parcel, {}))});
}

void Parcels::hand_over(const caf::actor& link, ForLink& parcel) {
  if (parcel.items.empty()) return;
  self_->send(link, message::Outgoing{std::make_shared<std::vector<wire::EncodedItem>>(std::exchange(parcel, {}).items)});
}

}  // namespace weir
