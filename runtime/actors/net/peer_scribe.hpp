// Adapts a PeerConnection to CAF's BASP broker, and ensures that a process learns of every connection that may have lost its messages.
//
// CAF keeps further connections to a process as alternatives, and reports its actors as down only when the last one closes. If the peer
// reconnects before this process has seen the end of the old connection, the messages that were sent on it would vanish without a sign.
// Therefore, when a connection that was used for sending closes, all other connections to the same process are closed too.
#pragma once

#include <caf/actor_system.hpp>
#include <caf/io/scribe.hpp>

#include <weir/actors/peer_connection.hpp>

namespace weir {

/// The scribe must be given to the system's BASP broker.
caf::io::scribe_ptr scribe_for(caf::actor_system& system, PeerConnection connection);

}  // namespace weir
