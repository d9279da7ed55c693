// librdkafka's handles with their owners. For the sources of this folder only. What librdkafka gives out must be given back before the
// client that it came from: otherwise that waits for ever when it is destroyed.
#pragma once

#include <memory>
#include <optional>
#include <string_view>

#include <librdkafka/rdkafka.h>

namespace weir::kafka {

template <auto Destroy>
struct Destroyer {
  template <class Handle>
  void operator()(Handle* handle) const {
    Destroy(handle);
  }
};

using Configuration = std::unique_ptr<rd_kafka_conf_t, Destroyer<rd_kafka_conf_destroy>>;
using Message = std::unique_ptr<rd_kafka_message_t, Destroyer<rd_kafka_message_destroy>>;
using Event = std::unique_ptr<rd_kafka_event_t, Destroyer<rd_kafka_event_destroy>>;
using Headers = std::unique_ptr<rd_kafka_headers_t, Destroyer<rd_kafka_headers_destroy>>;
using Metadata = std::unique_ptr<const struct rd_kafka_metadata, Destroyer<rd_kafka_metadata_destroy>>;
using Queue = std::unique_ptr<rd_kafka_queue_t, Destroyer<rd_kafka_queue_destroy>>;
using Topic = std::unique_ptr<rd_kafka_topic_t, Destroyer<rd_kafka_topic_destroy>>;
using Places = std::unique_ptr<rd_kafka_topic_partition_list_t, Destroyer<rd_kafka_topic_partition_list_destroy>>;
using Fault = std::unique_ptr<rd_kafka_error_t, Destroyer<rd_kafka_error_destroy>>;

inline std::optional<std::string_view> bytes_if_any(const void* bytes, std::size_t size) {
  return bytes == nullptr ? std::nullopt : std::optional(std::string_view(static_cast<const char*>(bytes), size));
}

}  // namespace weir::kafka
