#include <doctest/doctest.h>

#include "redis/server.hpp"

using weir::testing::TestRedis;

TEST_CASE("the Redis sink keeps the contract at length") { check_sink_contract(TestRedis::shared(), at_length(TestRedis::terms())); }

TEST_CASE("the Redis source keeps the contract at length") { check_source_contract(TestRedis::shared(), at_length(TestRedis::terms())); }
