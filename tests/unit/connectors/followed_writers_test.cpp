// What a followed file gives while ordinary programs write, copy and rotate it.
#include <doctest/doctest.h>

#include <algorithm>
#include <ctime>
#include <thread>

#include <weir/connectors/compression.hpp>
#include <weir/connectors/input_file.hpp>

#include "unit/connectors/file_trials.hpp"

using namespace std::chrono_literals;
using namespace weir;
using namespace weir::testing;
using namespace weir::testing::file_trials;

namespace {

struct Receipt {
  std::int64_t id = 0;
  std::string note;
};
WEIR_RECORD(Receipt, id, note);

constexpr AttemptId kInCluster{.job = 3, .attempt = 1};

class Followers {
 public:
  Followers(const std::filesystem::path& path, std::uint32_t parallelism, const std::vector<Snapshot>& stored = {},
            AttemptId attempt = {}) {
    std::vector<const Snapshot*> from(stored.size());
    std::ranges::transform(stored, from.begin(), [](const Snapshot& snapshot) { return &snapshot; });
    for (std::uint32_t task = 0; task < parallelism; ++task) {
      tasks_.push_back(std::make_unique<TaskHarness>(reader_of(TextLines{.path = path, .follow = Follow::NewFiles}),
                                                     HarnessOptions{.task = task, .parallelism = parallelism, .attempt = attempt}, from));
    }
  }

  /// What they read when they look again, sorted.
  Lines look() {
    Lines lines;
    for (auto& task : tasks_) {
      task->advance(1s);
      for (std::string& line : taken<std::string>(*task)) lines.push_back(std::move(line));
    }
    std::ranges::sort(lines);
    return lines;
  }
  std::vector<Snapshot> snapshot() {
    std::vector<Snapshot> stored(tasks_.size());
    std::ranges::transform(tasks_, stored.begin(), [](auto& task) { return task->snapshot(); });
    return stored;
  }

 private:
  std::vector<std::unique_ptr<TaskHarness>> tasks_;
};

/// Files bear the times of a clock that ticks a few hundred times a second. Those that are made after this are younger than all before.
void await_younger_files() {
  const std::int64_t now = FollowedFiles(".").clock_ns();
  for (timespec tick{}; tick.tv_sec * 1'000'000'000 + tick.tv_nsec <= now; std::this_thread::yield())
    ::clock_gettime(CLOCK_REALTIME_COARSE, &tick);
}

bool tells_births(const std::filesystem::path& file) { return FollowedFiles(file).look_at(file)->born_ns != 0; }

/// Renames a log, and begins the next one.
void rotate_to(const std::filesystem::path& log, const std::string& old_name, const std::string& text) {
  await_younger_files();
  std::filesystem::rename(log, log.parent_path() / old_name);
  put(log, text);
}

/// As copytruncate does it.
void copy_and_empty(const std::filesystem::path& log, const std::string& old_name, const std::string& text) {
  await_younger_files();
  std::filesystem::remove(log.parent_path() / old_name);
  std::filesystem::copy_file(log, log.parent_path() / old_name);
  put(log, text);
}

/// As gzip does it, which keeps the time at which the file was last written.
void compress_to(const std::filesystem::path& file, const std::string& name) {
  await_younger_files();
  const auto packed = file.parent_path() / name;
  put(packed, compressed(Compression::Gzip, content_of(file)));
  std::filesystem::last_write_time(packed, std::filesystem::last_write_time(file));
  std::filesystem::remove(file);
}

/// As the kubelet does it, which leaves the time of the compression.
void compress_anew(const std::filesystem::path& file, const std::string& name) {
  await_younger_files();
  put(file.parent_path() / name, compressed(Compression::Gzip, content_of(file)));
  std::filesystem::remove(file);
}

/// As rsync does it.
void replace_by_copy(const std::filesystem::path& path, const std::string& text) {
  const auto copy = path.parent_path() / ".copy";
  put(copy, text);
  std::filesystem::rename(copy, path);
}

}  // namespace

TEST_CASE("half a row waits for as long as its writer has the file open, and does not keep its task from being idle") {
  const TemporaryDirectory directory;
  const auto log = directory / "log";
  std::ofstream writer(log);
  writer << "one\n123" << std::flush;
  make_old(log);
  TaskHarness task(reader_of(TextLines{.path = log, .follow = Follow::NewFiles}));
  task.run();
  task.advance(30s);
  const Lines said = task.take_log<std::string>();
  CHECK(std::ranges::count_if(said, [](const std::string& line) { return line.find('@') != std::string::npos; }) == 1);
  CHECK(said.back() == "idle");
  writer << "4.56\nlast" << std::flush;
  make_old(log);
  task.advance(3s);
  CHECK(taken<std::string>(task) == Lines{"1234.56"});
  writer.close();
  task.advance(1s);
  CHECK(taken<std::string>(task) == Lines{"last"});
}

TEST_CASE("a log behind a link is read to its end when it is rotated beside the link's target") {
  for (const std::uint32_t parallelism : {1U, 3U}) {
    const TemporaryDirectory directory;
    for (const char* folder : {"links", "pods", "other"}) std::filesystem::create_directory(directory / folder);
    const auto log = directory / "pods/0.log";
    put(log, "a1\n");
    std::filesystem::create_symlink("../pods/0.log", directory / "links/till.log");
    make_old(directory / "links");
    Followers tasks(directory / "links/*.log", parallelism);
    CHECK(tasks.look() == Lines{"a1"});
    const auto stored = tasks.snapshot();
    append(log, "a2\n");
    std::filesystem::rename(log, directory / "pods/0.log.1");
    CHECK(tasks.look() == Lines{"a2"});  // the link leads nowhere
    put(log, "b1\n");
    CHECK(tasks.look() == Lines{"b1"});
    CHECK(Followers(directory / "links/*.log", 2, stored).look() == Lines{"a2", "b1"});

    append(log, "b2\n");
    put(directory / "other/1.log", "c1\n");
    std::filesystem::remove(directory / "links/till.log");
    std::filesystem::create_symlink(directory / "other/1.log", directory / "links/till.log");
    CHECK(tasks.look() == Lines{"b2", "c1"});
  }
}

TEST_CASE("logs that longer copies replace are read on, by whichever task has them") {
  for (const std::uint32_t parallelism : {1U, 3U}) {
    const TemporaryDirectory directory;
    const Lines names{"a", "b", "c", "d"};
    for (const std::string& name : names) put(directory / name, joined(numbered(name, 0, 2'000)));
    Followers tasks(directory.path(), parallelism);
    CHECK(tasks.look().size() == 8'000);
    for (int end = 2'001; end < 2'006; ++end) {
      Lines added;
      for (const std::string& name : names) {
        replace_by_copy(directory / name, joined(numbered(name, 0, end)));
        added.push_back(name + std::to_string(end - 1));
      }
      CHECK(tasks.look() == added);
    }
    CHECK(Followers(directory.path(), 2, tasks.snapshot()).look().empty());
    replace_by_copy(directory / "a", joined(numbered("a", 0, 1'500)) + joined(numbered("x", 1'500, 2'010)));
    CHECK(tasks.look().size() == 2'010);  // it only begins the same
  }
}

TEST_CASE("a log that a longer copy replaces while it is read, or waits to be, is read once") {
  const TemporaryDirectory directory;
  put(directory / "a", "a0\na1\na");
  put(directory / "b", "b0\n");
  TaskHarness task(reader_of(TextLines{.path = directory.path(), .follow = Follow::NewFiles, .side_by_side = 1, .rows_per_second = 1}));
  task.run();
  task.advance(1s);
  for (const char* name : {"a", "b"}) replace_by_copy(directory / name, joined(numbered(name, 0, 4)));
  task.advance(30s);
  Lines lines = taken<std::string>(task);
  std::ranges::sort(lines);
  CHECK(lines == Lines{"a0", "a1", "a2", "a3", "b0", "b1", "b2", "b3"});
}

TEST_CASE("a file that is rewritten at the same size is read anew, and one that is only touched is not") {
  const TemporaryDirectory directory;
  const auto path = directory / "export";
  for (const int same : {0, 5'000}) {
    const std::string head = joined(numbered("same", 0, same));
    put(path, head + "old\n");
    Followers tasks(path, 2);
    CHECK(tasks.look().size() == static_cast<std::size_t>(same) + 1);
    make_old(path);
    CHECK(tasks.look().empty());
    const auto stored = tasks.snapshot();
    put(path, head + "new\n");
    CHECK(std::ranges::count(tasks.look(), "new") == 1);
    CHECK(std::ranges::count(Followers(path, 1, stored).look(), "new") == 1);
  }
}

TEST_CASE("a quote that is not closed in a followed table is told, and given up when many lines wait behind it") {
  const TemporaryDirectory directory;
  const auto path = directory / "day.csv";
  std::ofstream writer(path);
  writer << "id,note\n1,tea\n2,\"big jam\n3,tea\n" << std::flush;
  TaskHarness task(reader_of(Csv<Receipt>{.path = path, .follow = Follow::NewFiles, .errors = {BadRows::Collect}}), {.ports = 2});
  task.run();
  const std::string said = warnings_of([&] { task.advance(20s); });
  CHECK(said.find("day.csv:3: a quote in this row is not closed") != std::string::npos);
  CHECK(std::ranges::count(said, '\n') == 1);
  CHECK(taken<Receipt>(task) == Lines{"{1, tea}"});
  for (int id = 4; id < 1'100; ++id) writer << id << ",tea\n";
  writer << "1100,te" << std::flush;
  task.advance(1s);
  CHECK(taken<Receipt>(task).size() == 1'097);
  CHECK(task.take<BadRow>(1).size() == 1);
}

TEST_CASE("the zero bytes that copytruncate leaves before a writer's next line are passed over") {
  for (const int count : {1, 5'000}) {
    const TemporaryDirectory directory;
    const auto log = directory / "log";
    std::ofstream writer(log);  // it does not append
    writer << joined(numbered("a", 0, count)) << std::flush;
    Followers tasks(log, 1);
    CHECK(tasks.look().size() == static_cast<std::size_t>(count));
    for (const std::string line : {"b", "c"}) {
      std::filesystem::resize_file(log, 0);
      writer << line << '\n' << std::flush;
      CHECK(tasks.look() == Lines{line});
    }
    writer << "d\n" << std::flush;
    CHECK(tasks.look() == Lines{"d"});
    CHECK(read_all(TextLines{.path = log}) == Lines{"c", "d"});
  }
}

TEST_CASE("partitions that appear below a followed folder are read") {
  for (const char* pattern : {"", "**", "**/*.txt"}) {
    const TemporaryDirectory directory;
    std::filesystem::create_directories(directory / "day=1/hour=1");
    for (const char* folder : {"", "day=1", "day=1/hour=1"}) make_old(directory / folder);
    Followers tasks(directory / pattern, 2);
    CHECK(tasks.look().empty());
    put(directory / "day=1/hour=1/a.txt", "one\n");
    CHECK(tasks.look() == Lines{"one"});
    std::filesystem::create_directories(directory / "day=2/hour=1");
    put(directory / "day=2/hour=1/a.txt", "two\n");
    CHECK(tasks.look() == Lines{"two"});
  }
}

TEST_CASE("a log that comes and is rotated between two looks is read once, also when the job is down meanwhile") {
  for (const std::uint32_t parallelism : {1, 3}) {
    for (const char* path : {"app.log", "app.l?g"}) {
      const TemporaryDirectory directory;
      const auto log = directory / "app.log";
      put(directory / "app.log.9", "before the job\n");
      put(log, "a\n");
      if (!tells_births(log)) return;
      Followers tasks(directory / path, parallelism);
      CHECK(tasks.look() == Lines{"a"});
      const auto stored = tasks.snapshot();
      rotate_to(log, "app.log.1", "b\n");
      rotate_to(log, "app.log-20240417", "c\n");
      rotate_to(log, "app.2024-04-18.log", "d\n");
      CHECK(warnings_of([&] {
              CHECK(Followers(directory / path, 2, stored).look() == Lines{"b", "c", "d"});
              CHECK(tasks.look() == Lines{"b", "c", "d"});
              append(directory / "app.2024-04-18.log", "c2\n");
              std::filesystem::rename(directory / "app.log-20240417", directory / "app.log.2");
              CHECK(tasks.look() == Lines{"c2"});
              CHECK(Followers(directory / path, 2, tasks.snapshot()).look().empty());
            }).empty());
    }
  }
}

TEST_CASE("logs that were rotated unseen are read oldest first, also in a folder that had none") {
  const TemporaryDirectory directory;
  if (!tells_births(directory / ".")) return;
  const auto reader = reader_of(TextLines{.path = directory / "*.log", .follow = Follow::NewFiles});
  TaskHarness first(reader);
  first.run();
  const Snapshot stored = first.snapshot();
  await_younger_files();
  put(directory / "app.log", "a\n");
  rotate_to(directory / "app.log", "app.log.2", "b\n");
  rotate_to(directory / "app.log", "app.log.1", "c\n");
  TaskHarness task(reader, {}, {&stored});
  task.run();
  CHECK(taken<std::string>(task) == Lines{"a", "b", "c"});
}

TEST_CASE("a container's log that comes and is rotated between two looks is read through its link") {
  const TemporaryDirectory directory;
  for (const char* folder : {"pods", "links"}) std::filesystem::create_directory(directory / folder);
  const auto log = directory / "pods/0.log";
  put(log, "a\n");
  if (!tells_births(log)) return;
  std::filesystem::create_symlink(log, directory / "links/app.log");
  Followers tasks(directory / "links", 3);
  CHECK(tasks.look() == Lines{"a"});
  rotate_to(log, "0.log.20240417-093000", "b\n");
  rotate_to(log, "0.log.20240417-093001", "c\n");
  CHECK(tasks.look() == Lines{"b", "c"});
}

TEST_CASE("a log that is empty at a checkpoint and rotated while the job is down is read") {
  for (const bool by_copy : {false, true}) {
    for (const std::uint32_t parallelism : {1, 3}) {
      const TemporaryDirectory directory;
      const auto log = directory / "app.log";
      put(log, "");
      if (!tells_births(log)) return;
      Followers before(log, 2);
      CHECK(before.look().empty());
      const auto stored = before.snapshot();
      append(log, "a\n");
      await_younger_files();
      if (by_copy) std::filesystem::copy_file(log, directory / "app.log.1");
      else std::filesystem::rename(log, directory / "app.log.1");
      put(log, "b\n");
      Followers tasks(log, parallelism, stored);
      CHECK(tasks.look() == Lines{"a", "b"});
      CHECK(tasks.look().empty());
    }
  }
}

TEST_CASE("copies of a log under the names of rotated ones give only the rows that no other file has") {
  const TemporaryDirectory directory;
  const auto log = directory / "app.log";
  put(log, "a\n");
  if (!tells_births(log)) return;
  Followers tasks(log, 1);
  CHECK(tasks.look() == Lines{"a"});
  await_younger_files();
  CHECK(warnings_of([&] {
          std::filesystem::copy_file(log, directory / "app.log.1");
          put(log, "b\n");
          CHECK(tasks.look() == Lines{"b"});
          await_younger_files();
          std::filesystem::copy_file(log, directory / "app.log.2");
          std::filesystem::remove(log);
          put(log, "c\n");
          CHECK(tasks.look() == Lines{"c"});
        }).empty());
  const auto stored = tasks.snapshot();
  await_younger_files();
  append(log, "unread\n");
  std::filesystem::copy_file(log, directory / "app.log.3");
  put(log, "d\n");
  CHECK(warnings_of([&] { CHECK(Followers(log, 1, stored).look() == Lines{"d", "unread"}); }).empty());
}

TEST_CASE("rows written just before a rotation are read once, by copy or renaming, in a cluster too") {
  for (const auto rotate : {rotate_to, copy_and_empty}) {
    for (const auto& [attempt, parallelism] : {std::pair(AttemptId{}, 1U), {AttemptId{}, 3U}, {kInCluster, 1U}, {kInCluster, 3U}}) {
      const TemporaryDirectory directory;
      const auto log = directory / "app.log";
      put(directory / "app.log.9", "a1\nbefore the job\n");
      make_old(directory / "app.log.9");
      put(log, "a1\n");
      if (!tells_births(log)) return;
      await_younger_files();
      Followers tasks(log, parallelism, {}, attempt);
      CHECK(tasks.look() == Lines{"a1"});
      CHECK(warnings_of([&] {
              for (const auto& [old, next] : {std::pair<std::string, std::string>("a", "b"), {"b", "c"}}) {
                const auto stored = tasks.snapshot();
                append(log, old + "2\n");
                rotate(log, "app.log.1", next + "1\n");
                CHECK(Followers(log, 2, stored, attempt).look() == Lines{old + "2", next + "1"});
                CHECK(tasks.look() == Lines{old + "2", next + "1"});
                CHECK(tasks.look().empty());
                CHECK(Followers(log, 2, tasks.snapshot(), attempt).look().empty());
              }
            }) == "");
    }
  }
}

TEST_CASE("a job that is behind in a log goes on in its copy") {
  for (const AttemptId attempt : {AttemptId{}, kInCluster}) {
    const TemporaryDirectory directory;
    const auto log = directory / "app.log";
    put(log, "a\nb\nc\n");
    TaskHarness task(reader_of(TextLines{.path = log, .follow = Follow::NewFiles, .rows_per_second = 1}), {.attempt = attempt});
    task.run();
    task.advance(1s);
    CHECK(taken<std::string>(task) == Lines{"a"});
    std::vector<Snapshot> stored;
    stored.push_back(task.snapshot());
    copy_and_empty(log, "app.log.1", "d\n");
    CHECK(Followers(log, 3, stored, attempt).look() == Lines{"b", "c", "d"});
    std::filesystem::remove(directory / "app.log.1");
    CHECK_THROWS_WITH_AS(Followers(log, 1, stored, attempt).look(), doctest::Contains("but it is gone"), Failure);
  }
}

TEST_CASE("a rotated log that its writer still has is read on by a resumed job") {
  for (const AttemptId attempt : {AttemptId{}, kInCluster}) {
    const TemporaryDirectory directory;
    const auto log = directory / "app.log";
    put(log, "a\n");
    Followers before(log, 1, {}, attempt);
    CHECK(before.look() == Lines{"a"});
    rotate_to(log, "app.log.1", "");
    CHECK(before.look().empty());
    const auto stored = before.snapshot();
    Followers tasks(log, 3, stored, attempt);
    CHECK(tasks.look().empty());
    append(directory / "app.log.1", "b\n");
    CHECK(tasks.look() == Lines{"b"});
  }
}

TEST_CASE("a rotated log that had only a header is not taken for the next one of its name") {
  const TemporaryDirectory directory;
  const auto log = directory / "app.log";
  put(log, "header\n");
  Followers tasks(log, 1, {}, kInCluster);
  CHECK(tasks.look() == Lines{"header"});
  rotate_to(log, "app.log.1", "");
  CHECK(tasks.look().empty());
  append(log, "header\na\n");
  CHECK(tasks.look() == Lines{"a", "header"});
  std::filesystem::rename(directory / "app.log.1", directory / "app.log.2");
  rotate_to(log, "app.log.1", "");
  CHECK(tasks.look().empty());
}

TEST_CASE("half a row at the end of a log's copy is not taken for whole") {
  const TemporaryDirectory directory;
  const auto log = directory / "app.log";
  std::ofstream writer(log, std::ios::app);
  writer << "5.00\n" << std::flush;
  if (!tells_births(log) || InputFile(log).writer() == InputFile::Writer::Unknown) return;
  Followers tasks(log, 1);
  CHECK(tasks.look() == Lines{"5.00"});
  writer << "6.00\n123" << std::flush;
  copy_and_empty(log, "app.log.1", "");
  CHECK(tasks.look() == Lines{"6.00"});
  make_old(directory / "app.log.1");
  CHECK(warnings_of([&] { CHECK(tasks.look().empty()); }).find("app.log.1:3: an incomplete row is skipped") != std::string::npos);
  CHECK(warnings_of([&] { CHECK(tasks.look().empty()); }).empty());
}

TEST_CASE("rows of a log that is moved away or compressed before they are read are told of") {
  for (const AttemptId attempt : {AttemptId{}, kInCluster}) {
    const TemporaryDirectory directory;
    const auto log = directory / "app.log";
    std::filesystem::create_directory(directory / "old");
    put(log, "a\n");
    if (!InputFile(log).is_local()) return;
    Followers tasks(log, 3, {}, attempt);
    CHECK(tasks.look() == Lines{"a"});
    const auto said_with = [&](const Lines& lines) { return warnings_of([&] { CHECK(tasks.look() == lines); }); };
    rotate_to(log, "old/app.log.1", "b\n");
    CHECK(said_with({"b"}) == "");
    append(directory / "old/app.log.1", "late\n");
    CHECK(said_with({}).find("the last 5 bytes of " + log.string() + " are not read") != std::string::npos);

    const auto stored = tasks.snapshot();
    append(log, "unread\n");
    std::filesystem::remove(log);
    put(log, "c\n");
    CHECK(said_with({"c"}).find("the last 7 bytes of " + log.string() + " are not read") != std::string::npos);
    const std::string said = warnings_of([&] { CHECK(Followers(log, 2, stored, attempt).look() == Lines{"c"}); });
    CHECK(said.find(log.string() + " was replaced while the job was down") != std::string::npos);

    put(directory / "app.log.1.gz", compressed(Compression::Gzip, "c\nunread\n"));
    put(log, "d\n");
    CHECK(said_with({"d"}).find(log.string() + " was truncated and its copy compressed immediately") != std::string::npos);
  }
}

TEST_CASE("a log whose copy goes to another folder is told of") {
  for (const AttemptId attempt : {AttemptId{}, kInCluster}) {
    const TemporaryDirectory directory;
    const auto log = directory / "app.log";
    std::filesystem::create_directory(directory / "old");
    put(log, "a\n");
    Followers tasks(log, 3, {}, attempt);
    CHECK(tasks.look() == Lines{"a"});
    append(log, "unread\n");
    copy_and_empty(log, "old/app.log.1", "b\n");
    const std::string said = warnings_of([&] { CHECK(tasks.look() == Lines{"b"}); });
    CHECK(said.find(log.string() + " was truncated or rewritten") != std::string::npos);
    CHECK(warnings_of([&] { CHECK(tasks.look().empty()); }) == "");
  }
}

TEST_CASE("a log that is empty at a checkpoint and moved away while the job is down is told of") {
  for (const AttemptId attempt : {AttemptId{}, kInCluster}) {
    const TemporaryDirectory directory;
    const auto log = directory / "app.log";
    std::filesystem::create_directory(directory / "old");
    put(log, "");
    if (!tells_births(log)) return;
    Followers before(log, 2, {}, attempt);
    CHECK(before.look().empty());
    const auto stored = before.snapshot();
    const auto said_with = [&](const Lines& rows) {
      return warnings_of([&] { CHECK(Followers(log, 3, stored, attempt).look() == rows); });
    };
    append(log, "a\n");
    CHECK(said_with({"a"}) == "");
    rotate_to(log, "old/app.log.1", "b\n");
    CHECK(said_with({"b"}).find(log.string() + " was replaced while the job was down") != std::string::npos);
  }
}

TEST_CASE("a log that comes and is compressed unseen is named, and one that is compressed after it was read is not") {
  for (const auto compress : {compress_to, compress_anew}) {
    for (const auto& [attempt, parallelism] : {std::pair(AttemptId{}, 1U), {AttemptId{}, 3U}, {kInCluster, 1U}, {kInCluster, 3U}}) {
      const TemporaryDirectory directory;
      const auto log = directory / "app.log";
      put(log, "a\n");
      if (!tells_births(log)) return;
      Followers tasks(log, parallelism, {}, attempt);
      CHECK(tasks.look() == Lines{"a"});
      CHECK(warnings_of([&] {
              rotate_to(log, "app.log.1", "b\n");
              CHECK(tasks.look() == Lines{"b"});
              compress(directory / "app.log.1", "app.log.2.gz");
              CHECK(tasks.look().empty());
              CHECK(tasks.look().empty());
            }) == "");

      const auto stored = tasks.snapshot();
      compress(log, "app.log-20240417.gz");
      put(log, "unseen\n");
      compress(log, "app.log-20240418.gz");
      put(log, "c\n");
      const std::string named = "app.log-20240418.gz may have rows of " + log.string();
      CHECK(warnings_of([&] { CHECK(Followers(log, 2, stored, attempt).look() == Lines{"c"}); }).find(named) != std::string::npos);
      CHECK(warnings_of([&] { CHECK(tasks.look() == Lines{"c"}); }).find(named) != std::string::npos);
      CHECK(warnings_of([&] { CHECK(tasks.look().empty()); }) == "");
    }
  }
}

TEST_CASE("in a cluster a log that comes and is rotated between two looks is told of, and so is one that was empty") {
  const TemporaryDirectory directory;
  const auto log = directory / "app.log";
  put(log, "");
  if (!tells_births(log)) return;
  await_younger_files();
  Followers tasks(log, 3, {}, kInCluster);
  CHECK(tasks.look().empty());
  await_younger_files();
  append(log, "a\n");
  rotate_to(log, "app.log.2", "b\n");
  rotate_to(log, "app.log.1", "c\n");
  const std::string said = warnings_of([&] { CHECK(tasks.look() == Lines{"c"}); });
  for (const char* name : {"app.log.1", "app.log.2"}) CHECK(said.find(name + (" may have rows of " + log.string())) != std::string::npos);
}

TEST_CASE("a copy of a log that is then rotated does not double its rows") {
  const TemporaryDirectory directory;
  const auto log = directory / "app.log";
  put(log, "");
  if (!tells_births(log)) return;
  Followers tasks(log, 1);
  CHECK(tasks.look().empty());
  append(log, "a\n");
  await_younger_files();
  std::filesystem::copy_file(log, directory / "app.log-20240417");
  rotate_to(log, "app.log.1", "b\n");
  warnings_of([&] { CHECK(tasks.look() == Lines{"a", "b"}); });
}

TEST_CASE("a file that may be about to get a followed name is not read before that") {
  const TemporaryDirectory directory;
  if (!tells_births(directory / ".")) return;
  Followers tasks(directory / "*.csv", 1);
  CHECK(tasks.look().empty());
  await_younger_files();
  put(directory / "sales.csv.4711", "a\n");
  CHECK(warnings_of([&] { CHECK(tasks.look().empty()); }).find("sales.csv.4711 may have rows of") != std::string::npos);
  std::filesystem::rename(directory / "sales.csv.4711", directory / "sales.csv");
  CHECK(tasks.look() == Lines{"a"});
}

TEST_CASE("a source that followed its files is resumed as one that does not") {
  const TemporaryDirectory directory;
  put(directory / "app.log", "a\n");
  Followers before(directory / "*.log", 1);
  CHECK(before.look() == Lines{"a"});
  const Snapshot stored = std::move(before.snapshot().front());
  put(directory / "other.log", "b\n");
  TaskHarness task(reader_of(TextLines{.path = directory / "*.log"}), {}, {&stored});
  task.run();
  CHECK(taken<std::string>(task) == Lines{"b"});
}
