#include <weir/node/node_identity.hpp>

#include <doctest/doctest.h>

#include "support/disk_observer.hpp"
#include "support/temporary_directory.hpp"

using namespace weir;

TEST_CASE("a node begins no incarnation that a power loss could take back") {
  const weir::testing::TemporaryDirectory directory;
  const std::filesystem::path data = directory / "data";
  const NodeIdentity first = begin_incarnation(data).or_throw();
  {
    weir::testing::DiskObserver disk(data);
    disk.fail(0, weir::testing::DiskFault::BadDisk);  // the file's sync
    CHECK(begin_incarnation(data).error().message == (data / "identity.new").string() + " cannot be written: Input/output error");
    disk.fail(2, weir::testing::DiskFault::BadDisk);  // the directory's, after that of the file
    CHECK(begin_incarnation(data).error().message == "cannot sync directory " + data.string() + ": Input/output error");
  }
  const NodeIdentity next = begin_incarnation(data).or_throw();
  CHECK(next.id == first.id);
  CHECK(next.incarnation > first.incarnation);
}
