#include <weir/actors/worker_door.hpp>

#include <weir/actors/remote_messages.hpp>

namespace weir {

caf::behavior worker_door(caf::event_based_actor* self) {
  const auto newest = std::make_shared<caf::actor>();  // owned by the handlers
  return {
      [=](message::ExpectCallers) { *newest = caf::actor_cast<caf::actor>(self->current_sender()); },
      [=](message::Packet& packet) {
        if (*newest) self->delegate(*newest, std::move(packet));
      },
  };
}

}  // namespace weir
