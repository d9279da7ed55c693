// What happens to a topic in an ordinary week, by librdkafka alone.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "kafka/broker.hpp"

namespace weir::testing {

/// Returns when the broker no longer has it.
void delete_topic(const Broker& broker, const std::string& topic);
/// As retention does, to partition 0.
void expire_before(const Broker& broker, const std::string& topic, std::int64_t offset);

enum class TransactionEnd : std::uint8_t { Commit, Abort };
/// One message to partition 0, and the transaction's marker behind it. `before_end` is called in between.
void write_in_transaction(const Broker& broker, const std::string& topic, const std::string& value, TransactionEnd end,
                          const std::function<void()>& before_end = {});

/// Of partition 0; negative: the group has none.
std::int64_t committed_offset(const Broker& broker, const std::string& group, const std::string& topic);

}  // namespace weir::testing
