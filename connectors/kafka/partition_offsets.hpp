// Asks a cluster for offsets. Each call waits for its answer, and its error names the partition that has none. Any thread.
#pragma once

#include <weir/kafka/topic_choice.hpp>

namespace weir::kafka {

Result<KafkaOffsets> first_offsets(KafkaClient& client, const PartitionNames& partitions, Duration timeout);
/// The offsets after the last message, or of the first message of an open transaction.
Result<KafkaOffsets> end_offsets(KafkaClient& client, const PartitionNames& partitions, Duration timeout);
/// The offsets of the first messages at or after `time`. Partitions without such a message are left out.
Result<KafkaOffsets> offsets_at(KafkaClient& client, const PartitionNames& partitions, EventTime time, Duration timeout);
/// The offsets of the client's consumer group. Partitions for which it has none are left out.
Result<KafkaOffsets> committed_offsets(KafkaClient& client, const PartitionNames& partitions, Duration timeout);

}  // namespace weir::kafka
