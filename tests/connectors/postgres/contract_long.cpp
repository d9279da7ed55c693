#include <doctest/doctest.h>

#include "postgres/contract_database.hpp"

using weir::testing::ContractDatabase;

TEST_CASE("the PostgreSQL sink keeps the contract at length") {
  ContractDatabase server;
  check_sink_contract(server, at_length(ContractDatabase::sink_terms()));
}

TEST_CASE("change capture keeps the contract at length") {
  ContractDatabase server;
  check_source_contract(server, at_length(ContractDatabase::source_terms()));
}
