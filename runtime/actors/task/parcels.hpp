// Each message to an actor may wake a thread, which costs as much as hundreds of records. So a task gathers what it sends to another task,
// or to the link to another worker, and hands it over together: when there is enough, and at the latest when its turn ends.
// Belongs to the actor of a task or a combiner.
#pragma once

#include <map>
#include <vector>

#include <caf/fwd.hpp>

#include <weir/actors/messages.hpp>
#include <weir/wire/frame.hpp>

namespace weir {

class Parcels {
 public:
  explicit Parcels(caf::event_based_actor* self) : self_(self) {}

  void connect(std::shared_ptr<const std::vector<message::TaskPeer>> peers, const TaskActorOptions& options);
  /// Within this process, only batches and watermarks wait. Throws Failure if a batch is too large for another worker.
  void send(const ChannelEnd& receiver, Element element);
  void grant(const ChannelEnd& sender, const Grant& grant);
  void hand_over();

 private:
  struct ForLink {
    std::vector<wire::EncodedItem> items;
    std::size_t bytes = 0;
  };
  using ForTask = std::vector<message::Delivery>;

  void add(const caf::actor& task, message::Delivery delivery);
  void add(const caf::actor& link, wire::EncodedItem item);
  void hand_over(const caf::actor& task, ForTask& parcel);
  void hand_over(const caf::actor& link, ForLink& parcel);

  caf::event_based_actor* self_;
  std::shared_ptr<const std::vector<message::TaskPeer>> peers_;  // shared by the actors of the attempt
  std::shared_ptr<const Plan> plan_;                             // likewise
  std::uint64_t attempt_ = 0;
  std::map<caf::actor, ForTask> tasks_;
  std::map<caf::actor, ForLink> links_;
};

}  // namespace weir
