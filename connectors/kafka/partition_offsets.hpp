// Asks a cluster for offsets. Each call waits for its answer, and its error names the partition that has none. Any thread.
#pragma once

#include <weir/kafka/topic_choice.hpp>

namespace weir::kafka {

Result<KafkaOffsets> first_offsets(KafkaClient& client, const PartitionNames& partitions, Duration timeout);
/// Behind the last message, or before the first one of a transaction that is open.
Result<KafkaOffsets> end_offsets(KafkaClient& client, const PartitionNames& partitions, Duration timeout);
/// Of the first messages that are not older. Partitions without such a message are left out.
Result<KafkaOffsets> offsets_at(KafkaClient& client, const PartitionNames& partitions, EventTime time, Duration timeout);
/// Of the client's group. Partitions for which it has none are left out.
Result<KafkaOffsets> committed_offsets(KafkaClient& client, const PartitionNames& partitions, Duration timeout);

}  // namespace weir::kafka
