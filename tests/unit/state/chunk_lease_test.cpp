#include <weir/state/chunk_lease.hpp>

#include <doctest/doctest.h>

#include <weir/base/bytes.hpp>
#include <weir/base/crc32c.hpp>
#include <weir/base/whole_transfer.hpp>
#include <weir/state/chunk_packs.hpp>
#include <weir/state/mounted_folder.hpp>
#include <weir/state/object_body.hpp>

#include <support/checkpoint_samples.hpp>
#include <support/temporary_directory.hpp>

using namespace weir;
using namespace weir::testing;

namespace {

/// Accepts bodies, as S3 and HDFS do.
struct BodyFolder final : RemoteFolder, ObjectBodyWriter {
  bool accepts_bodies() override { return true; }
  void write_body(const std::string& name, const ObjectBody& body) override { write(name, body.read_all()); }
  void write(const std::string& name, std::string_view bytes) override { mount->write(name, bytes); }
  bool create(const std::string& name, std::string_view bytes) override { return mount->create(name, bytes); }
  std::optional<std::string> read(const std::string& name, RemoteRange range) override { return mount->read(name, range); }
  std::vector<std::string> list(const std::string& folder) override { return mount->list(folder); }
  void remove(const std::string& name) override { mount->remove(name); }
  void interrupt() override {}

  std::unique_ptr<RemoteFolder> mount;
};

struct LeasedStore {
  static constexpr std::size_t kBytes = 100'000;

  ChunkContents upload_and_download() const {
    BodyFolder folder;
    folder.mount = open_mounted_folder((directory / "bucket").string());
    PackedChunks all;
    upload_stored_chunks(folder, {"data/", ids}, stored, [&](const PackedChunks& packed) { all.insert(packed.begin(), packed.end()); });
    return download_all_chunks(folder, all);
  }

  TemporaryDirectory directory;
  std::unique_ptr<CheckpointStore> store = CheckpointStore::open(directory / "store", orders()).or_throw();
  Manifest manifest = complete_sample(*store, 1, 2, kBytes);
  std::vector<ChunkId> ids = chunks_of({&manifest, 1});
  StoredChunks stored{[this](const ChunkId& id) { return store->lease(id); }};
  std::string buffer;
};

}  // namespace

TEST_CASE_FIXTURE(LeasedStore, "leased chunks of any size stay readable while the store reuses its other pages") {
  std::map<ChunkId, ChunkLeasePtr> leases;
  ids.clear();
  for (const std::uint32_t bytes : {0U, 1U, 2'000U, 4'087U, 4'088U, 32'767U, 32'768U, 9'000'001U, 5U, 70'000U}) {
    ids.push_back({2, 0, 0, bytes});
    store->write(std::vector{sample_chunk(ids.back(), bytes)}).or_throw();
    leases[ids.back()] = store->lease(ids.back()).or_throw();
  }
  store->pin(ids);
  const auto size_before = std::filesystem::file_size(directory / "store/data.mdb");
  for (std::uint64_t checkpoint = 3; checkpoint < 50; ++checkpoint) {
    complete_sample(*store, checkpoint, 1, kBytes);
    store->retain(1).or_throw();
  }
  CHECK(std::filesystem::file_size(directory / "store/data.mdb") < size_before + 10 * kBytes);
  stored.lease = [&](const ChunkId& id) { return leases.at(id); };
  const ChunkContents contents = upload_and_download();
  ObjectBody body;
  for (const ChunkId& id : ids) {
    CHECK(as_text(contents.at(id)).compare(as_text(sample_bytes(id, id.sequence))) == 0);
    const ChunkLease::Content content = leases.at(id)->read(buffer).or_throw();
    body.append(content.bytes, content.range);
  }
  CHECK(body.crc32c() == crc32c(body.read_all()));
}

TEST_CASE_FIXTURE(LeasedStore, "an upload fails if the pages of a chunk are freed after it was verified") {
  std::function<void()> free_pages;
  SUBCASE("deleted") {
    free_pages = [&] { store->clear().or_throw(); };
  }
  SUBCASE("replaced") {
    free_pages = [&] { store->write_copies(std::vector{sample_chunk(ids[0], kBytes)}).or_throw(); };
  }
  SUBCASE("closed") {
    free_pages = [&] { store.reset(); };
  }
  stored.unreadable = StoredChunks::Unreadable::Skip;
  stored.lease = [&](const ChunkId& id) {
    auto lease = store->lease(id);
    if (id == ids[1]) free_pages();
    return lease;
  };
  CHECK_THROWS_WITH(upload_and_download(), doctest::Contains("was deleted or replaced"));
}

TEST_CASE_FIXTURE(LeasedStore, "a chunk that is replaced before it is read does not count as lost") {
  ChunkLeasePtr early = store->lease(ids[0]).or_throw();
  store->write_copies(std::vector{sample_chunk(ids[0], kBytes)}).or_throw();
  stored = {[&](const ChunkId&) { return early; }, StoredChunks::Unreadable::Skip};
  CHECK_THROWS_WITH(upload_and_download(), doctest::Contains("was deleted or replaced"));
}

TEST_CASE_FIXTURE(LeasedStore, "a corrupt or missing chunk is never uploaded") {
  const FileRange range = store->lease(ids[0]).or_throw()->read(buffer).or_throw().range.value_or(FileRange{});
  REQUIRE(range.bytes == kBytes);
  REQUIRE(write_whole(*range.file, "noise", range.offset + kBytes / 2));
  CHECK_THROWS_WITH(upload_and_download(), doctest::Contains("is damaged: expected checksum"));
  ids.insert(ids.begin(), ChunkId{1, 0, 0, 0});
  CHECK_THROWS_WITH(upload_and_download(), doctest::Contains("is missing"));
  stored.unreadable = StoredChunks::Unreadable::Skip;
  CHECK(upload_and_download().size() == 1);
  CHECK_FALSE(store->has_leases());
}
