#include <doctest/doctest.h>

#include "hdfs/server.hpp"

using weir::testing::TestHdfs;

TEST_CASE("the HDFS sink keeps the contract at length") {
  auto terms = TestHdfs::terms();
  terms.places_must_exist = false;
  check_sink_contract(TestHdfs::shared(), at_length(terms));
}
