// What a followed folder gives, whatever happens to its files meanwhile.
#include <doctest/doctest.h>

#include <chrono>
#include <fstream>
#include <map>

#include <weir/connectors/connectors.hpp>
#include <weir/connectors/followed_files.hpp>

#include <weir/operators/operators.hpp>
#include <weir/testing/plan_runner.hpp>
#include "support/script.hpp"
#include "support/task_harness.hpp"
#include "support/temporary_directory.hpp"

using namespace std::chrono_literals;
using namespace weir;
using namespace weir::testing;

namespace {

using Lines = std::vector<std::string>;

struct Reading {
  std::string host;
  std::int64_t load = 0;
};
WEIR_RECORD(Reading, host, load);

void put(const std::filesystem::path& path, const std::string& text) { std::ofstream(path, std::ios::binary) << text; }
void append(const std::filesystem::path& path, const std::string& text) { std::ofstream(path, std::ios::binary | std::ios::app) << text; }

/// As if nothing had changed there for a minute.
void make_old(const std::filesystem::path& path) {
  std::filesystem::last_write_time(path, std::filesystem::file_time_type::clock::now() - std::chrono::minutes(1));
}

/// The tasks of a source of lines that follows a path.
class Follower {
 public:
  explicit Follower(const std::filesystem::path& path, std::uint32_t parallelism = 1, const std::vector<Snapshot>& stored = {},
                    AttemptId attempt = {}, Follow follow = Follow::NewFiles) {
    const TextLines source{.path = path, .follow = follow};
    std::vector<const Snapshot*> from;
    for (const Snapshot& snapshot : stored) from.push_back(&snapshot);
    for (std::uint32_t task = 0; task < parallelism; ++task) {
      const HarnessOptions options{.task = task, .parallelism = parallelism, .attempt = attempt};
      tasks_.push_back(std::make_unique<TaskHarness>([source] { return std::make_unique<ReadSplits>(source.make()); }, options, from));
    }
  }

  /// What they read when they look again, in the order of the lines.
  Lines look() {
    Lines lines;
    for (auto& task : tasks_) {
      task->advance(Duration(1000));
      for (const auto& row : task->take<std::string>()) lines.push_back(row.record);
    }
    std::sort(lines.begin(), lines.end());
    return lines;
  }
  std::vector<Snapshot> snapshot() {
    std::vector<Snapshot> stored;
    for (auto& task : tasks_) stored.push_back(task->snapshot());
    return stored;
  }

 private:
  std::vector<std::unique_ptr<TaskHarness>> tasks_;
};

/// Reads each file at one line per second, so that it takes a while.
class SlowFollower {
 public:
  explicit SlowFollower(const std::filesystem::path& path, AttemptId attempt = {}) : task_(reader(path), {.attempt = attempt}) {
    task_.run();  // the first file is open from now on
  }

  /// What it reads in this time, in order.
  Lines read_for(std::chrono::seconds time) {
    task_.advance(time);
    Lines lines;
    for (const auto& row : task_.take<std::string>()) lines.push_back(row.record);
    return lines;
  }

 private:
  static OperatorFactory reader(const std::filesystem::path& path) {
    const TextLines source{.path = path, .follow = Follow::NewFiles, .side_by_side = 1, .rows_per_second = 1};
    return [source] { return std::make_unique<ReadSplits>(source.make()); };
  }

  TaskHarness task_;
};

/// Rows of the state in which a source keeps its positions.
std::size_t known_files(const std::vector<Snapshot>& stored) {
  std::size_t rows = 0;
  for (const Snapshot& snapshot : stored) {
    for (const auto& part : snapshot.parts) rows += part.chunk.table == "splits" ? part.chunk.block.rows : 0;
  }
  return rows;
}

/// Puts a file in the place of a log, whose older ones move on by one; the last of three is removed.
void rotate(const std::filesystem::path& log, const std::string& text) {
  const auto older = [&](int number) { return log.string() + "." + std::to_string(number); };
  std::filesystem::remove(older(2));
  if (std::filesystem::exists(older(1))) std::filesystem::rename(older(1), older(2));
  std::filesystem::rename(log, older(1));
  put(log, text);
}

}  // namespace

TEST_CASE("a log that is rotated by renaming is read once, and its successor too") {
  for (const std::uint32_t parallelism : {1u, 3u}) {
    CAPTURE(parallelism);
    const TemporaryDirectory directory;
    const auto log = directory / "app.log";
    put(log, "a1\na2\n");
    Follower tasks(directory / "app*", parallelism);
    CHECK(tasks.look() == Lines{"a1", "a2"});
    rotate(log, "b1\nb2\n");
    CHECK(tasks.look() == Lines{"b1", "b2"});
    append(log, "b3\n");
    rotate(log, "c1\nc2\n");
    CHECK(tasks.look() == Lines{"b3", "c1", "c2"});
    // The new file has the length, and often the inode, of the one that goes.
    for (const std::string name : {"d", "e", "f", "g"}) {
      rotate(log, name + "1\n" + name + "2\n");
      CHECK(tasks.look() == Lines{name + "1", name + "2"});
    }
    CHECK(tasks.look().empty());
  }
}

TEST_CASE("a log is read to its end when it is renamed to a name that is not followed") {
  for (const std::string path : {"app.log", "*.log"}) {
    CAPTURE(path);
    const TemporaryDirectory directory;
    const auto log = directory / "app.log";
    put(log, "a1\n");
    Follower tasks(directory / path, 2);
    CHECK(tasks.look() == Lines{"a1"});
    append(log, "a2\n");
    rotate(log, "b1\n");
    CHECK(tasks.look() == Lines{"a2", "b1"});
    append(directory / "app.log.1", "a3\n");  // its writer has not opened the new one yet
    CHECK(tasks.look() == Lines{"a3"});
    const auto stored = tasks.snapshot();
    CHECK(known_files(stored) == 2);
    append(log, "b2\n");
    rotate(log, "c1\n");
    CHECK(Follower(directory / path, 3, stored).look() == Lines{"b2", "c1"});
    CHECK(tasks.look() == Lines{"b2", "c1"});
    std::filesystem::remove(directory / "app.log.1");
    std::filesystem::remove(directory / "app.log.2");
    CHECK(tasks.look().empty());
    CHECK(known_files(tasks.snapshot()) == 1);
  }
}

TEST_CASE("a file that waits to be read is read under its new name") {
  const TemporaryDirectory directory;
  put(directory / "a.log", "a1\na2\na3\n");
  put(directory / "b.log", "b1\nb2\n");
  SlowFollower task(directory / "*.log");
  CHECK(task.read_for(1s) == Lines{"a1"});
  rotate(directory / "b.log", "b3\n");
  CHECK(task.read_for(20s) == Lines{"a2", "a3", "b1", "b2", "b3"});
}

TEST_CASE("files that take turns in event time are read on when they are rotated meanwhile") {
  constexpr int kLines = 10'000;
  const TemporaryDirectory directory;
  Lines all;
  std::map<std::string, std::string> texts;
  for (int line = 0; line < kLines; ++line) {
    all.push_back(std::to_string(line));
    texts[line % 2 == 0 ? "even.log" : "odd.log"] += all.back() + "\n";
  }
  for (const auto& [name, text] : texts) put(directory / name, text);
  Pipeline pipeline("job");
  const auto read = receive(pipeline.source("logs", TextLines{.path = directory / "*.log", .follow = Follow::NewFiles, .side_by_side = 1})
                                .event_time([](const std::string& line) { return EventTime{std::stoll(line)}; }, {}),
                            "all");
  PlanRunner job(pipeline.graph(), {.parallelism = 1}, 1);
  job.run([&] { return read->records.size() > kLines / 2; });
  REQUIRE(read->records.size() < kLines);
  for (const auto& [name, text] : texts) {
    all.push_back(std::to_string(all.size()));
    rotate(directory / name, all.back() + "\n");
  }
  job.run_moves(10'000);
  std::sort(all.begin(), all.end());
  std::sort(read->records.begin(), read->records.end());
  CHECK(read->records == all);
}

TEST_CASE("a file that is gone before it was read is missed, although another one has its name") {
  const TemporaryDirectory directory;
  const TemporaryDirectory elsewhere;
  put(directory / "a.log", "a1\na2\na3\n");
  put(directory / "b.log", "b1\nb2\n");
  SlowFollower task(directory / "*.log");
  CHECK(task.read_for(1s) == Lines{"a1"});
  std::filesystem::rename(directory / "b.log", elsewhere / "b.log");
  put(directory / "b.log", "b3\n");
  CHECK_THROWS_WITH_AS(task.read_for(20s), doctest::Contains("b.log after record 0, but it is gone; bring it back or start over"), Failure);
}

TEST_CASE("a resumed job knows files that were renamed while it stood still") {
  const TemporaryDirectory directory;
  const auto log = directory / "app.log";
  put(log, "a1\na2\n");
  std::vector<Snapshot> stored;
  {
    Follower tasks(directory.path(), 2);
    CHECK(tasks.look() == Lines{"a1", "a2"});
    stored = tasks.snapshot();
  }
  append(log, "a3\n");
  rotate(log, "b1\n");
  CHECK(Follower(directory.path(), 3, stored).look() == Lines{"a3", "b1"});
}

TEST_CASE("a job that is resumed without following reads what its files have gained") {
  const TemporaryDirectory directory;
  put(directory / "a.log", "a1\n");
  put(directory / "b.log", "b1\n");
  put(directory / "c.log", "");
  std::vector<Snapshot> stored;
  {
    Follower tasks(directory.path(), 2);
    CHECK(tasks.look() == Lines{"a1", "b1"});
    stored = tasks.snapshot();
  }
  append(directory / "a.log", "a2\n");
  append(directory / "c.log", "c1\n");
  CHECK(Follower(directory.path(), 3, stored, {}, Follow::No).look() == Lines{"a2", "c1"});
  put(directory / "b.log", "another log\n");
  CHECK_THROWS_WITH_AS(Follower(directory.path(), 1, stored, {}, Follow::No), doctest::Contains("b.log is no longer the same"), Failure);
}

TEST_CASE("a resumed job knows files that were copied to another disk by their names and first bytes") {
  const TemporaryDirectory directory;
  put(directory / "a", "a1\na2\n");
  put(directory / "b", "b1\n");
  std::vector<Snapshot> stored;
  {
    Follower tasks(directory.path());
    CHECK(tasks.look().size() == 3);
    stored = tasks.snapshot();
  }
  std::filesystem::rename(directory / "a", directory / ".a");  // keeps its inode
  put(directory / "a", "a1\na2\na3\n");
  std::filesystem::rename(directory / "b", directory / ".b");
  put(directory / "b", "other\n");
  CHECK(Follower(directory.path(), 2, stored).look() == Lines{"a3", "other"});
}

TEST_CASE("lines are read as they are written, and half a line waits for its end") {
  const TemporaryDirectory directory;
  const auto log = directory / "log";
  put(log, "");
  Follower tasks(directory.path());
  CHECK(tasks.look().empty());
  append(log, "five\nsi");
  CHECK(tasks.look() == Lines{"five"});
  CHECK(tasks.look().empty());
  const auto stored = tasks.snapshot();
  append(log, "x\nseven\nei");
  CHECK(tasks.look() == Lines{"seven", "six"});
  make_old(log);  // the writer is done with it
  CHECK(tasks.look() == Lines{"ei"});
  CHECK(tasks.look().empty());
  CHECK(Follower(directory.path(), 1, stored).look() == Lines{"ei", "seven", "six"});
}

TEST_CASE("half a line waits for its end also when its file is renamed meanwhile") {
  const TemporaryDirectory directory;
  put(directory / "app.log", "one\ntwo");
  SlowFollower task(directory / "app.log");
  CHECK(task.read_for(1s) == Lines{"one"});
  std::filesystem::rename(directory / "app.log", directory / "app.log.1");
  CHECK(task.read_for(2s).empty());
  append(directory / "app.log.1", " and a half\n");
  CHECK(task.read_for(5s) == Lines{"two and a half"});
}

TEST_CASE("the last line of a file whose time lies ahead does not wait for ever") {
  const TemporaryDirectory directory;
  put(directory / "log", "one\ntwo");
  std::filesystem::last_write_time(directory / "log", std::filesystem::file_time_type::clock::now() + std::chrono::hours(1));
  CHECK(Follower(directory.path()).look() == Lines{"one", "two"});
}

TEST_CASE("a task is idle when two looks have found nothing to read") {
  const TemporaryDirectory directory;
  const auto log = directory / "log";
  put(log, "line\n");
  const TextLines source{.path = log, .follow = Follow::NewFiles};
  TaskHarness task([source] { return std::make_unique<ReadSplits>(source.make()); });
  const auto says_idle = [&] {
    const auto said = task.take_log<std::string>();
    return std::ranges::count(said, "idle") == 1;
  };
  task.run();
  for (int look = 0; look < 5; ++look) {
    append(log, "line\n");
    task.advance(1s);
    CHECK_FALSE(says_idle());
  }
  task.advance(1s);
  CHECK_FALSE(says_idle());
  task.advance(1s);
  CHECK(says_idle());
  append(log, "line\n");
  task.advance(2s);
  CHECK_FALSE(says_idle());
}

TEST_CASE("a followed table may be written piece by piece, its header too") {
  const TemporaryDirectory directory;
  const auto table = directory / "readings.csv";
  const Csv<Reading> source{.path = directory.path(), .follow = Follow::NewFiles};
  TaskHarness task([source] { return std::make_unique<ReadSplits>(source.make()); });
  Lines read;
  for (const std::string piece : {"Readings of May\n", "host,lo", "ad\na,1\n", "b,", "2\nc,3\n"}) {
    append(table, piece);
    task.advance(Duration(1000));
    for (const auto& row : task.take<Reading>()) read.push_back(describe(row.record));
  }
  CHECK(read == Lines{"{a, 1}", "{b, 2}", "{c, 3}"});
}

TEST_CASE("a followed file whose rows are replaced is read anew") {
  const TemporaryDirectory directory;
  put(directory / "a", "one\ntwo\n");
  Follower tasks(directory.path());
  CHECK(tasks.look() == Lines{"one", "two"});
  put(directory / "a", "three\n");
  CHECK(tasks.look() == Lines{"three"});
  put(directory / "a", "four\nfive\nsix\n");
  CHECK(tasks.look() == Lines{"five", "four", "six"});
}

TEST_CASE("files that are gone are forgotten, with their folder too") {
  const TemporaryDirectory directory;
  const auto in = directory / "in";
  std::filesystem::create_directory(in);
  for (int file = 0; file < 20; ++file) put(in / std::to_string(file), "row\n");
  Follower tasks(in, 2);
  CHECK(tasks.look().size() == 20);
  CHECK(known_files(tasks.snapshot()) == 20);
  for (int file = 0; file < 15; ++file) std::filesystem::remove(in / std::to_string(file));
  CHECK(tasks.look().empty());
  CHECK(known_files(tasks.snapshot()) == 5);
  std::filesystem::remove_all(in);
  CHECK(tasks.look().empty());
  std::filesystem::create_directory(in);
  CHECK(tasks.look().empty());
  CHECK(known_files(tasks.snapshot()) == 0);
  put(in / "0", "row\n");
  CHECK(tasks.look() == Lines{"row"});
}

TEST_CASE("in a cluster, whose machines may differ in inodes, files are known by their names and first bytes") {
  const TemporaryDirectory directory;
  put(directory / "a", "one\n");
  Follower tasks(directory.path(), 2, {}, {.job = 3, .attempt = 1});
  CHECK(tasks.look() == Lines{"one"});
  std::filesystem::remove(directory / "a");
  put(directory / "a", "two\n");
  append(directory / "a", "three\n");
  CHECK(tasks.look() == Lines{"three", "two"});
}

TEST_CASE("in a cluster the successor of a log that is still being read is read from its beginning") {
  const TemporaryDirectory directory;
  put(directory / "app.log", "a1\na2\na3\n");
  SlowFollower task(directory / "app.log", {.job = 3, .attempt = 1});
  CHECK(task.read_for(1s) == Lines{"a1"});
  rotate(directory / "app.log", "b1\nb2\nb3\nb4\n");
  CHECK(task.read_for(20s) == Lines{"a2", "a3", "b1", "b2", "b3", "b4"});
}

TEST_CASE("a folder that has not changed is not listed again") {
  const TemporaryDirectory directory;
  put(directory / "a", "row\n");
  FollowedFiles files(directory.path());
  make_old(directory.path());
  REQUIRE(files.look());
  CHECK_FALSE(files.look());
  put(directory / "b", "row\n");
  make_old(directory.path());
  const auto found = files.look();
  REQUIRE(found);
  CHECK(found->size() == 2);
  CHECK_FALSE(files.look());
}

TEST_CASE("what may have changed a moment ago is listed again, and so are folders with links") {
  const TemporaryDirectory directory;
  put(directory / "a", "row\n");
  FollowedFiles files(directory.path());
  REQUIRE(files.look());
  CHECK(files.look());  // a change right behind the last one may bear its time
  std::filesystem::create_symlink("a", directory / "link");
  make_old(directory.path());
  CHECK(files.look());
  CHECK(files.look());
}

namespace older {

/// As Weir 0.1 stored it.
struct SplitRecord {
  std::string split;
  SplitPosition position;
  bool ended = false;
};
WEIR_RECORD(SplitRecord, split, position, ended);

class Source final : public SourceOperator {
 public:
  explicit Source(std::vector<SplitRecord> splits) : splits_(std::move(splits)) {}
  void open(OperatorContext& context) override { context.state().list<SplitRecord>("splits", ChunkKind::Union) = splits_; }
  Poll poll(std::size_t) override { return {Poll::State::Wait, {}}; }

 private:
  std::vector<SplitRecord> splits_;
};

std::vector<Snapshot> snapshot_of(const std::vector<SplitRecord>& splits) {
  std::vector<Snapshot> stored;
  stored.push_back(TaskHarness([&] { return std::make_unique<Source>(splits); }).snapshot());
  return stored;
}

}  // namespace older

TEST_CASE("positions that an older Weir stored are continued") {
  const TemporaryDirectory directory;
  put(directory / "a", "a1\na2\n");
  put(directory / "b", "b1\nb2\n");
  const std::vector<older::SplitRecord> splits{
      {directory / "a", {6, 3}, true}, {directory / "b", {3, 2}, false}, {directory / "gone", {3, 2}, true}};
  const auto stored = older::snapshot_of(splits);
  put(directory / "c", "c1\n");
  Follower tasks(directory.path(), 2, stored);
  CHECK(tasks.look() == Lines{"b2", "c1"});
  append(directory / "a", "a3\n");
  CHECK(tasks.look() == Lines{"a3"});

  const std::vector<older::SplitRecord> unread{{directory / "missing", {3, 2}, false}};
  CHECK_THROWS_WITH_AS(Follower(directory.path(), 1, older::snapshot_of(unread)),
                       doctest::Contains("but it is gone; bring it back or start over"), Failure);
}

TEST_CASE("an empty marker that an older Weir was yet to read is not missed") {
  const TemporaryDirectory directory;
  put(directory / "2024", "a1\na2\n");
  put(directory / "_SUCCESS", "");
  const std::vector<older::SplitRecord> splits{{directory / "2024", {3, 2}, false}, {directory / "_SUCCESS", {}, false}};
  CHECK(Follower(directory.path(), 2, older::snapshot_of(splits)).look() == Lines{"a2"});
}
