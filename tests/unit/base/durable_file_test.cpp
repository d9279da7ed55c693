#include <weir/base/durable_file.hpp>

#include <fstream>
#include <iterator>

#include <doctest/doctest.h>

#include "support/disk_observer.hpp"
#include "support/temporary_directory.hpp"

using namespace weir;
using weir::testing::DiskFault;
using weir::testing::DiskObserver;
using weir::testing::TemporaryDirectory;

namespace {

std::string bytes_in(const std::filesystem::path& file) {
  std::ifstream in(file, std::ios::binary);
  return {std::istreambuf_iterator<char>(in), {}};
}

}  // namespace

TEST_CASE("a synced file has exactly the new bytes, also in place of a longer one") {
  const TemporaryDirectory directory;
  CHECK_FALSE(write_synced_file(directory / "file", "a longer text"));
  CHECK_FALSE(write_synced_file(directory / "file", "short"));
  CHECK(bytes_in(directory / "file") == "short");
}

TEST_CASE("a file that must be new gets its mode and is not overwritten") {
  const TemporaryDirectory directory;
  const SyncedFileOptions secret{.existing = SyncedFileOptions::Existing::Refuse, .mode = 0600};
  CHECK_FALSE(write_synced_file(directory / "key", "first", secret));
  CHECK(std::filesystem::status(directory / "key").permissions() == std::filesystem::perms(0600));
  CHECK((write_synced_file(directory / "key", "second", secret) == std::errc::file_exists));
  CHECK(bytes_in(directory / "key") == "first");
}

TEST_CASE("a file that cannot be opened, written or synced gives the system's code") {
  const TemporaryDirectory directory;
  CHECK((write_synced_file(directory / "missing" / "file", "text") == std::errc::no_such_file_or_directory));
  CHECK((write_whole(-1, "text") == std::errc::bad_file_descriptor));
  DiskObserver disk(directory / "file");
  disk.fail(0, DiskFault::BadDisk);
  CHECK((write_synced_file(directory / "file", "text") == std::errc::io_error));
}

TEST_CASE("a directory that cannot be synced is named with the reason") {
  const TemporaryDirectory directory;
  const std::filesystem::path inner = directory / "inner";
  CHECK(sync_directory(inner).error().message == "cannot sync directory " + inner.string() + ": No such file or directory");
  std::filesystem::create_directory(inner);
  DiskObserver disk(inner);
  disk.fail(1, DiskFault::BadDisk);
  CHECK(sync_directory(inner).ok());
  CHECK(sync_directory(inner).error().message == "cannot sync directory " + inner.string() + ": Input/output error");
}
