// A node's implementation of ViewAccess.
#pragma once

#include <weir/actors/actor_network.hpp>
#include <weir/actors/view_access.hpp>

namespace weir {

/// `node` is the node's actor. The network must outlive the result.
ViewAccess view_access_of(const caf::actor& node, ActorNetwork& network);

}  // namespace weir
