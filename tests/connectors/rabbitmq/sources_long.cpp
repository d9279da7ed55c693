#include <doctest/doctest.h>

#include "contract/queue_checks.hpp"
#include "rabbitmq/server.hpp"

using weir::testing::TestRabbit;

TEST_CASE("the source of classic queues keeps the contract at length") {
  TestRabbit& broker = TestRabbit::shared("classic");
  check_source_contract(broker, at_length(broker.source_terms()));
}

TEST_CASE("the source of stream queues keeps the contract at length") {
  TestRabbit& broker = TestRabbit::shared("stream");
  check_source_contract(broker, at_length(broker.source_terms()));
}

TEST_CASE("the sources read long queues") {
  for (const char* type : {"classic", "quorum", "stream"}) {
    TestRabbit& broker = TestRabbit::shared(type);
    check_long_queue(broker, broker.source_terms());
  }
}
