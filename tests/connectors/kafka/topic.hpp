// What tests write to topics and find there, by librdkafka alone.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace weir::testing {

struct TestMessage {
  std::optional<std::string> value;
  std::optional<std::string> key = {};
  std::int64_t time_ms = 0;  // 0: now
  std::vector<std::pair<std::string, std::string>> headers = {};
  std::int32_t partition = 0;
  std::int64_t offset = -1;
};

/// Returns when the broker has all of them.
void write_topic(const std::string& broker, const std::string& topic, const std::vector<TestMessage>& messages);
/// All committed messages, partition by partition.
std::vector<TestMessage> read_topic(const std::string& broker, const std::string& topic);
/// As a consumer of that group does which has read up to this offset.
void commit_offset(const std::string& broker, const std::string& group, const std::string& topic, std::int32_t partition,
                   std::int64_t offset);

}  // namespace weir::testing
