// What the direct path keeps in memory. It has a process of its own, since memory that another test has freed would hide the growth.
#include <doctest/doctest.h>

#include <unistd.h>

#include <weir/kafka/kafka.hpp>

#include "contract/driven.hpp"
#include "kafka/broker.hpp"
#include "kafka/topic.hpp"
#include "support/process_ports.hpp"
#include "support/sanitized.hpp"

using namespace weir;
using namespace weir::testing;

TEST_CASE("a backlog of large messages takes no more memory than prefetch_bytes on the direct path") {
  WEIR_NEEDS_BROKER();
  constexpr int kPartitions = 16;
  constexpr int kMessages = 800;  // of each partition
  constexpr std::size_t kPrefetchBytes = 64 << 20;
  const Broker broker;
  broker.create("large", kPartitions);
  for (int partition = 0; partition < kPartitions; ++partition)
    write_topic(broker.address(), "large",
                std::vector<TestMessage>(kMessages, {.value = std::string(10'000, 'x'), .partition = partition}));

  const std::size_t before = resident_bytes(::getpid());
  const auto most_growth = [&](std::size_t prefetch_bytes) {
    DrivenSource reader(Kafka<std::string>{.brokers = broker.address(), .topic = "large", .prefetch_bytes = prefetch_bytes});
    std::size_t most = before;
    for (int read = 0; read < kPartitions * kMessages; ++read) {
      REQUIRE(reader.read(1).size() == 1);
      most = std::max(most, resident_bytes(::getpid()));
    }
    MESSAGE("the memory grew by ", (most - before) >> 20U, " MiB");
    return most - before;
  };
  const std::size_t limited = most_growth(kPrefetchBytes);
  if (kSanitized) return;
  CHECK(limited < kPrefetchBytes);
  CHECK(most_growth(20 * kPrefetchBytes) > limited);
}
