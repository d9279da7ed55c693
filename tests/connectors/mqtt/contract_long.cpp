#include <doctest/doctest.h>

#include "contract/queue_checks.hpp"
#include "mqtt/server.hpp"

using weir::testing::TestMosquitto;

TEST_CASE("the MQTT sink keeps the contract at length") { check_sink_contract(TestMosquitto::shared(), at_length(TestMosquitto::terms())); }

TEST_CASE("the MQTT source keeps the contract at length") {
  check_source_contract(TestMosquitto::shared(), at_length(TestMosquitto::source_terms()));
}

TEST_CASE("the MQTT source reads a long queue") { check_long_queue(TestMosquitto::shared(), TestMosquitto::source_terms()); }
