#include <doctest/doctest.h>

#include "mqtt/server.hpp"

using weir::testing::TestMosquitto;

TEST_CASE("the MQTT sink keeps the contract") { check_sink_contract(TestMosquitto::shared(), TestMosquitto::terms()); }

TEST_CASE("the MQTT source keeps the contract") { check_source_contract(TestMosquitto::shared(), TestMosquitto::source_terms()); }
