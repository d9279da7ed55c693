// What a source keeps in memory of the messages that it has yet to read.
#include <doctest/doctest.h>

#include <unistd.h>

#include <weir/kafka/kafka.hpp>

#include "contract/driven.hpp"
#include "kafka/cluster_setup.hpp"
#include "kafka/copy_run.hpp"
#include "support/process_ports.hpp"
#include "support/sanitized.hpp"

using namespace weir;
using namespace weir::testing;

TEST_CASE("a backlog in 24 partitions takes no more memory than prefetch_bytes") {
  WEIR_NEEDS_BROKER();
  constexpr int kPartitions = 24;
  constexpr int kMessages = 120'000;  // of each partition
  constexpr int kStep = 5;            // messages between two looks at the memory, which make the reader slower than the broker
  const Broker broker;
  broker.create("backlog", kPartitions);
  configure_topic(broker, "backlog", {{"compression.type", "zstd"}, {"retention.ms", "-1"}});
  std::vector<TestMessage> messages = numbered(0, kMessages, 1);
  for (int partition = 0; partition < kPartitions; ++partition) {
    for (TestMessage& message : messages) message.partition = partition;
    write_topic(broker.address(), "backlog", messages);
  }

  const std::size_t before = resident_bytes(::getpid());
  const auto grown = [&] { return std::max(before, resident_bytes(::getpid())) - before; };
  Kafka<std::string> source{.brokers = broker.address(), .topic = "backlog", .settings = {{"check.crcs", "true"}}};  // by librdkafka
  std::size_t most = 0;
  {
    DrivenSource reader(source);
    for (int read = 0; read < kPartitions * kMessages; read += kStep) {
      REQUIRE(reader.read(kStep).size() == kStep);
      most = std::max(most, grown());
    }
  }
  MESSAGE("the memory grew by ", most >> 20U, " MiB");
  if (kSanitized) return;  // sanitizers keep memory that was freed
  CHECK(most < kKafkaPrefetchBytes);

  // The same reader is slow enough to show a source that has no such limit.
  source.prefetch_bytes = 20 * kKafkaPrefetchBytes;
  DrivenSource reader(source);
  for (int read = 0; read < kPartitions * kMessages && grown() < kKafkaPrefetchBytes; read += kStep) reader.read(kStep);
  CHECK(grown() >= kKafkaPrefetchBytes);
}
