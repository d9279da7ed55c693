// Parses the responses that give a producer the result for each of its partitions. No sockets or threads.
//
//   added    := throttle:i32 array(topic:text array(partition:i32 error:i16))                                  AddPartitionsToTxn, version 1
//   produced := array(topic:text array(partition:i32 error:i16 offset:i64 time:i64 first:i64)) throttle:i32    Produce, version 7
#pragma once

#include <set>
#include <utility>

#include <weir/kafka/wire.hpp>

namespace weir::kafka {

/// Each as its topic and its number.
using Partitions = std::set<std::pair<std::string, std::int32_t>>;

/// These two read the array of topics. They throw BrokerError at an error code, and Failure unless it names just the `asked` ones, each once.
void require_added(Answer& answer, Partitions asked);
void require_produced(Answer& answer, Partitions asked);

}  // namespace weir::kafka
