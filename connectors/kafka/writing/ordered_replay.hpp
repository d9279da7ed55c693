// After a rescale, one task sends the unsent messages of a checkpoint, while their keys may belong to any task. The other tasks must wait
// for it, or an old message becomes the last one of its key. A sink without transactions therefore writes markers too, but only for
// restored lanes, and after their messages. It does not touch the topic of markers unless the checkpoint has such messages.
#pragma once

#include <memory>

#include <weir/kafka/topic_publisher.hpp>

namespace weir::kafka {

/// How long newer messages wait for a restored lane. A task that cannot use the topic of markers never writes the lane's marker.
inline constexpr Duration kRestoredLaneTimeout{60'000};

/// Wraps a publisher that writes no markers, if the task's rows were redistributed. `writing` names the topic of markers.
std::unique_ptr<Publisher> with_ordered_replay(std::unique_ptr<Publisher> plain, const KafkaWriting& writing,
                                               const PublisherContext& context);

}  // namespace weir::kafka
