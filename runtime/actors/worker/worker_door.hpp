// A worker's process listens on one port for all its life, while workers of several attempts come and go in it. This actor stands behind
// that port and passes callers on to the newest of them: the others have their links.
#pragma once

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/event_based_actor.hpp>

namespace weir {
namespace message {

/// The sender is the newest worker.
struct ExpectCallers {};

}  // namespace message

caf::behavior worker_door(caf::event_based_actor* self);

}  // namespace weir

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::ExpectCallers)
