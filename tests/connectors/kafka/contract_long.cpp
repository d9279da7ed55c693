#include <doctest/doctest.h>

#include "kafka/contract_broker.hpp"

using weir::testing::ContractBroker;

TEST_CASE("the Kafka sink keeps the contract at length") {
  WEIR_NEEDS_BROKER();
  check_sink_contract(ContractBroker::shared(), at_length(ContractBroker::terms()));
}

TEST_CASE("the Kafka source keeps the contract at length") {
  WEIR_NEEDS_BROKER();
  check_source_contract(ContractBroker::shared(), at_length(ContractBroker::terms()));
}

TEST_CASE("the Kafka sink that is at least once keeps the contract") {
  WEIR_NEEDS_BROKER();
  auto terms = ContractBroker::terms();
  terms.options = {"--delivery", "at-least-once"};
  terms.delivery = weir::testing::Delivery::AtLeastOnce;
  terms.keeps_order = false;  // without markers, tasks cannot wait for each other after a change of parallelism
  check_sink_contract(ContractBroker::shared(), terms);
}
