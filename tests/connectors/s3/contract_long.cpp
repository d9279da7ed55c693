#include <doctest/doctest.h>

#include "s3/server.hpp"

using weir::testing::TestS3;

TEST_CASE("the S3 sink keeps the contract at length") {
  if (TestS3::is_missing()) return;
  check_sink_contract(TestS3::shared(), at_length(TestS3::terms()));
}

TEST_CASE("the S3 source keeps the contract at length") {
  if (TestS3::is_missing()) return;
  check_source_contract(TestS3::shared(), at_length(TestS3::terms()));
}
