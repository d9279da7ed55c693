#include <doctest/doctest.h>

#include "kafka/contract_broker.hpp"

using weir::testing::ContractBroker;

TEST_CASE("the Kafka sink keeps the contract") {
  WEIR_NEEDS_BROKER();
  check_sink_contract(ContractBroker::shared(ContractBroker::terms().all_clauses), ContractBroker::terms());
}

TEST_CASE("the Kafka source keeps the contract") {
  WEIR_NEEDS_BROKER();
  check_source_contract(ContractBroker::shared(ContractBroker::terms().all_clauses), ContractBroker::terms());
}
