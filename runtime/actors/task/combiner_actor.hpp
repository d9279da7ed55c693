// The actor around a Combiner (dataflow/combiner.hpp). It runs no operator, so it needs no setup, and it ends with its attempt.
#pragma once

#include <weir/actors/messages.hpp>

namespace weir {
namespace message {

/// To a combiner, before any task of its attempt runs.
struct ConnectCombiner {
  std::shared_ptr<const std::vector<TaskPeer>> peers;  // as in Setup
};
/// From a combiner to its first sender, which fails in its place.
struct CombinerFailed {
  std::exception_ptr error;
};

}  // namespace message

/// `options` are those of its first sender, and `per_thread` is as in CombinerShape.
caf::behavior combiner_actor(caf::event_based_actor* self, std::uint32_t end, std::uint32_t per_thread, TaskActorOptions options);

}  // namespace weir

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::ConnectCombiner)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::CombinerFailed)
