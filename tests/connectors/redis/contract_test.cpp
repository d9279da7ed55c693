#include <doctest/doctest.h>

#include "redis/server.hpp"

using weir::testing::TestRedis;

namespace {

weir::testing::ContractTerms all_terms() {
  auto terms = TestRedis::terms();
  terms.all_clauses = true;
  terms.kills = 4;
  return terms;
}

}  // namespace

TEST_CASE("the Redis sink keeps the contract") { check_sink_contract(TestRedis::shared(), all_terms()); }

TEST_CASE("the Redis source keeps the contract") { check_source_contract(TestRedis::shared(), all_terms()); }
