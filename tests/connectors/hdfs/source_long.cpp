#include <doctest/doctest.h>

#include "hdfs/server.hpp"

using weir::testing::TestHdfs;

TEST_CASE("the HDFS source keeps the contract at length") { check_source_contract(TestHdfs::shared(), at_length(TestHdfs::terms())); }
