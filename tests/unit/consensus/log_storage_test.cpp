#include <doctest/doctest.h>

#include <algorithm>
#include <fstream>
#include <iterator>
#include <random>

#include <weir/consensus/configuration.hpp>
#include <weir/consensus/log_storage.hpp>

#include "support/disk_observer.hpp"
#include "support/in_child.hpp"
#include "support/temporary_directory.hpp"

using namespace weir;
using namespace weir::testing;

namespace {

Bytes bytes_of(std::string_view text) {
  const auto bytes = as_span(text);
  return Bytes(bytes.begin(), bytes.end());
}

const Bytes kMembers = encode_configuration({{7, "a:1", Role::Voter}});

LogEntry command(std::uint64_t term, std::string_view text) { return {term, EntryKind::Command, bytes_of(text)}; }

std::unique_ptr<LogStorage> open(const TemporaryDirectory& directory) { return LogStorage::open(directory / "log").or_throw(); }

/// A log of entries 1 to 4 in terms 1 and 2.
std::unique_ptr<LogStorage> begun(const TemporaryDirectory& directory) {
  auto storage = open(directory);
  storage->begin(99, kMembers).or_throw();
  storage->save({{2, 7}, 2, {command(1, "first command"), command(2, "second command"), command(2, "third command")}}).or_throw();
  return storage;
}

/// Changes a text wherever it stands in the data file.
void damage(const std::filesystem::path& file, const std::string& text) {
  std::ifstream in(file, std::ios::binary);
  std::string content((std::istreambuf_iterator<char>(in)), {});
  in.close();
  std::size_t found = 0;
  for (std::size_t at = content.find(text); at != std::string::npos; at = content.find(text, at + 1)) {
    content[at] = '#';
    ++found;
  }
  REQUIRE(found > 0);
  std::ofstream(file, std::ios::binary) << content;
}

/// A log of 6 MB, of which kCompaction leaves almost nothing.
std::unique_ptr<LogStorage> long_log(const TemporaryDirectory& directory) {
  auto storage = begun(directory);
  storage->save({{2, 7}, 5, std::vector(6, command(2, std::string(1'000'000, 'x')))}).or_throw();
  return storage;
}

const LogWrite kCompaction{.vote = {2, 7},
                           .from = 11,
                           .snapshot = LogSnapshot{.index = 10, .term = 2, .members_index = 1, .members = kMembers},
                           .first_kept = 11,
                           .only_compacts = true};
const LogWrite kAppend{{2, 7}, 11, {command(2, "later")}};

std::vector<DiskCall> disk_calls_of_compaction() {
  const TemporaryDirectory directory;
  const auto storage = long_log(directory);
  const DiskObserver observer(directory / "log");
  storage->save(kCompaction).or_throw();
  REQUIRE(std::filesystem::file_size(directory / "log/data.mdb") < 1'000'000);
  return observer.log();
}

bool syncs_directory(const DiskCall& call) { return call.kind == DiskCall::Kind::Sync && call.file.ends_with("/log"); }

}  // namespace

TEST_CASE("a directory keeps its member's id, and another directory gets another one") {
  const TemporaryDirectory directory;
  const LogIdentity first = open(directory)->identity();
  CHECK(first.self != 0);
  CHECK(first.cluster == 0);
  CHECK(open(directory)->identity() == first);
  const TemporaryDirectory other;
  CHECK(open(other)->identity().self != first.self);
}

TEST_CASE("what was stored is there after a restart") {
  const TemporaryDirectory directory;
  begun(directory);
  auto storage = open(directory);
  CHECK(storage->identity().cluster == 99);
  CHECK_FALSE(storage->pristine().or_throw());
  const StoredLog log = storage->load().or_throw();
  CHECK(log.vote == Vote{2, 7});
  CHECK_FALSE(log.snapshot.has_value());
  CHECK(log.first_index == 1);
  REQUIRE(log.entries.size() == 4);
  CHECK(log.entries[0] == LogEntry{1, EntryKind::Members, kMembers});
  CHECK(log.entries[3] == command(2, "third command"));
  CHECK(log.last_index() == 4);
  CHECK(log.term_of(2) == 1);
  CHECK(log.term_of(5) == 0);
}

TEST_CASE("entries are removed from the end, and new ones take their place") {
  const TemporaryDirectory directory;
  begun(directory)->save({{2, 7}, 3, {command(2, "another")}}).or_throw();
  const StoredLog log = open(directory)->load().or_throw();
  REQUIRE(log.entries.size() == 3);
  CHECK(log.entries[2] == command(2, "another"));
}

TEST_CASE("a snapshot replaces the entries before it, but for those that are kept") {
  const TemporaryDirectory directory;
  const LogSnapshot snapshot{.index = 3, .term = 2, .members_index = 1, .members = kMembers, .content = bytes_of("state")};
  begun(directory)->save({.vote = {2, 7}, .from = 5, .snapshot = snapshot, .first_kept = 3}).or_throw();
  const StoredLog log = open(directory)->load().or_throw();
  CHECK(log.snapshot == snapshot);
  CHECK(log.first_index == 3);
  CHECK(log.entries.size() == 2);
}

TEST_CASE("another member's snapshot replaces everything") {
  const TemporaryDirectory directory;
  const LogSnapshot snapshot{.index = 10, .term = 2, .members_index = 1, .members = kMembers};
  begun(directory)
      ->save({.vote = {2, 7}, .from = 11, .entries = {command(2, "eleventh")}, .snapshot = snapshot, .first_kept = 11})
      .or_throw();
  auto storage = open(directory);
  const StoredLog log = storage->load().or_throw();
  CHECK(log.first_index == 11);
  CHECK(log.entries.size() == 1);
  CHECK(log.term_of(10) == 2);
  CHECK(log.term_of(9) == 0);
}

TEST_CASE("the file is replaced by a smaller one when the log has shrunk, and stays in use while that fails") {
  const TemporaryDirectory directory;
  auto storage = begun(directory);
  const LogEntry large = command(2, std::string(100'000, 'x'));
  storage->save({{2, 7}, 5, std::vector(100, large)}).or_throw();
  const auto file_size = [&] { return std::filesystem::file_size(directory / "log/data.mdb"); };
  LogSnapshot snapshot{.term = 2, .members_index = 1, .members = kMembers, .content = bytes_of("state")};
  const auto compact_and_append = [&](std::uint64_t last_index) {
    snapshot.index = last_index;
    const LogWrite compaction{.vote = {2, 7}, .from = last_index + 1, .snapshot = snapshot, .first_kept = last_index};
    CHECK(storage->save(compaction).or_throw() == Saved::Everything);
    storage->save({{3, 8}, last_index + 1, {command(2, "later")}}).or_throw();
  };

  std::filesystem::create_directories(directory / "log/data.mdb.new/obstacle");
  compact_and_append(104);
  CHECK(file_size() > 10'000'000);
  CHECK(storage->load().or_throw().entries == std::vector{large, command(2, "later")});

  std::filesystem::remove_all(directory / "log/data.mdb.new");
  compact_and_append(105);
  CHECK(file_size() < 1'000'000);
  const LogIdentity identity = storage->identity();
  storage.reset();
  storage = open(directory);
  const StoredLog log = storage->load().or_throw();
  CHECK(storage->identity() == identity);
  CHECK(log.vote == Vote{3, 8});
  CHECK(log.snapshot == snapshot);
  CHECK(log.entries == std::vector(2, command(2, "later")));
}

TEST_CASE("the log is whole after a kill at any disk call of the file's replacement") {
  const std::size_t calls = disk_calls_of_compaction().size();
  for (std::size_t call = 0; call < calls; ++call) {
    CAPTURE(call);
    const TemporaryDirectory directory;
    const int status = in_child([&] {
      const auto storage = long_log(directory);
      DiskObserver observer(directory / "log");
      observer.fail(call, DiskFault::Kill);
      storage->save(kCompaction).or_throw();
    });
    REQUIRE(WTERMSIG(status) == SIGKILL);
    const DiskObserver observer(directory / "log");
    const auto storage = open(directory);
    CHECK(std::ranges::any_of(observer.log(), syncs_directory));  // the rename may not have been synced
    CHECK(storage->load().or_throw().last_index() == 10);
    storage->save(kCompaction).or_throw();
    CHECK(std::filesystem::file_size(directory / "log/data.mdb") < 1'000'000);
  }
}

TEST_CASE("the log takes further entries after a full disk at any call on the copy or its directory") {
  const std::vector<DiskCall> calls = disk_calls_of_compaction();
  REQUIRE(syncs_directory(calls.back()));
  REQUIRE(calls.at(calls.size() - 2).kind != DiskCall::Kind::Write);  // the copy is on disk before it is renamed
  for (std::size_t call = 0; call < calls.size(); ++call) {
    if (calls[call].file.ends_with("data.mdb")) continue;
    CAPTURE(call);
    const TemporaryDirectory directory;
    auto storage = long_log(directory);
    DiskObserver observer(directory / "log");
    observer.fail(call, DiskFault::Full);
    CHECK(storage->save(kCompaction).or_throw() == Saved::Everything);
    storage->save(kAppend).or_throw();
    if (syncs_directory(calls[call])) CHECK(syncs_directory(observer.log().at(call + 1)));
    CHECK_FALSE(std::filesystem::exists(directory / "log/data.mdb.new"));
    storage.reset();
    const StoredLog log = open(directory)->load().or_throw();
    CHECK(log.snapshot == kCompaction.snapshot);
    CHECK(log.entries == kAppend.entries);
  }
}

TEST_CASE("the file does not keep growing while snapshots and entries of varying sizes replace each other") {
  constexpr std::uint64_t kEntries = 256;
  const TemporaryDirectory directory;
  const auto storage = begun(directory);
  std::mt19937 random(1);  // NOLINT(bugprone-random-generator-seed): the test is to replay
  std::uint64_t next = 5;
  std::uintmax_t largest = 0;
  for (std::size_t round = 0; round < 60; ++round) {
    const LogSnapshot snapshot{
        .index = next - 1, .term = 2, .members_index = 1, .members = kMembers, .content = Bytes(1'000'000 + 5000 * round)};
    storage->save({.vote = {2, 7}, .from = next, .snapshot = snapshot, .first_kept = next - std::min(next - 1, kEntries)}).or_throw();
    for (int batch = 0; batch < 4; ++batch) {
      std::vector<LogEntry> entries;
      while (entries.size() < kEntries / 4) entries.push_back(command(2, std::string(random() % 16'000, 'x')));
      storage->save({{2, 7}, std::exchange(next, next + kEntries / 4), entries}).or_throw();
    }
    largest = std::max(largest, std::filesystem::file_size(directory / "log/data.mdb"));
  }
  CHECK(largest < 13'000'000);
  CHECK(storage->load().or_throw().last_index() == next - 1);
}

TEST_CASE("a damaged entry, snapshot or vote is told, with what to do") {
  const TemporaryDirectory directory;
  const LogSnapshot snapshot{.index = 2, .term = 1, .members_index = 1, .members = kMembers, .content = bytes_of("the whole state")};
  begun(directory)->save({.vote = {2, 7}, .from = 5, .snapshot = snapshot}).or_throw();
  const auto file = directory / "log" / "data.mdb";

  const auto told = [&](const std::string& text) {
    const auto good = directory / "good";
    std::filesystem::copy_file(file, good, std::filesystem::copy_options::overwrite_existing);
    damage(file, text);
    auto loaded = open(directory)->load();
    std::filesystem::copy_file(good, file, std::filesystem::copy_options::overwrite_existing);
    REQUIRE_FALSE(loaded.ok());
    return loaded.error().message;
  };
  const std::string entry = told("second command");
  CHECK(entry.find("the cluster's log in " + (directory / "log").string() + " is damaged: entry 3: expected checksum 0x") == 0);
  CHECK(entry.find("remove this member from the cluster, empty the directory and add it again, as a new member") != std::string::npos);
  CHECK(told("the whole state").find("is damaged: its snapshot: expected checksum 0x") != std::string::npos);
  CHECK(open(directory)->load().ok());
}

TEST_CASE("a log is open once") {
  const TemporaryDirectory directory;
  const auto storage = open(directory);
  auto again = LogStorage::open(directory / "log");
  REQUIRE_FALSE(again.ok());
  CHECK(again.error().message.find("is in use by this process") != std::string::npos);
}

TEST_CASE("nothing is kept in a directory that was removed meanwhile") {
  const TemporaryDirectory directory;
  auto storage = begun(directory);
  std::filesystem::remove_all(directory / "log");
  CHECK_FALSE(storage->save({{2, 7}, 5, {command(2, "lost")}}).ok());
}
