// What a task stored for a checkpoint, as its worker tells it. A part of kind kReplacedPart is an entry of StoredParts::replaced.
#pragma once

#include <weir/coordination/checkpoint_coordinator.hpp>
#include <weir/wire/worker_messages.hpp>

namespace weir::wire {

inline constexpr std::uint8_t kReplacedPart = 255;  // no ChunkKind; requires protocol 5

/// Throws Failure when it makes no sense.
StoredParts to_stored_parts(const TaskStored& stored);
/// The inverse, for TaskStored::parts.
std::vector<StoredPart> from_stored_parts(const StoredParts& stored);

}  // namespace weir::wire
