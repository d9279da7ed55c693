#include <doctest/doctest.h>

#include <weir/hdfs/hdfs.hpp>

#include "contract/object_checks.hpp"
#include "hdfs/server.hpp"

namespace weir::testing {

TEST_CASE("HDFS is read and written like any object store") {
  const HdfsServer server{.name_node = TestHdfs::shared().name_node(), .user = "weir"};
  check_objects(TestHdfs::shared(), [&](const std::string& place) { return HdfsFiles{.server = server, .directory = "/" + place + "/"}; });
}

TEST_CASE("a followed file that grows after it was read is told") {
  TestHdfs& hdfs = TestHdfs::shared();
  hdfs.create("growing");
  hdfs.put_object("growing", "log", "first\n");
  const HdfsServer server{.name_node = hdfs.name_node(), .user = "weir"};
  DrivenSource source(Hdfs<std::string>{.server = server, .path = "/growing", .follow = Follow::NewFiles, .look_every = Duration(20)});
  source.read(1);
  const PrintedErrors errors;
  hdfs.append("growing/log", "second\n");
  source.await([&] { return source.metric("changed_objects") == 1; });
  CHECK(errors.has("/growing/log has grown after it was opened"));
}

TEST_CASE("a user without the right to write and a path that is not absolute are refused") {
  const HdfsServer server{.name_node = TestHdfs::shared().name_node(), .user = "stranger"};
  WEIR_CHECK_REFUSED("Permission denied: user=stranger",
                     DrivenSink<ContractRow>(HdfsFiles{server, "/closed"}).publish(contract_rows(0, 1)).await_failure());
  WEIR_CHECK_REFUSED("must begin with a slash", DrivenSource(Hdfs<ContractRow>{server, "bids"}).read());
}

}  // namespace weir::testing
