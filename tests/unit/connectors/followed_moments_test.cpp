// A source finds, compares and opens a file by its name, in several steps. Other programs may rotate or replace it between any two.
#include <doctest/doctest.h>

#include <algorithm>

#include <sys/resource.h>

#include <weir/connectors/file_lineage.hpp>
#include <weir/connectors/followed_files.hpp>

#include "unit/connectors/file_trials.hpp"

using namespace std::chrono_literals;
using namespace weir;
using namespace weir::testing;
using namespace weir::testing::file_trials;

namespace {

/// Follows lines, and calls `step` before each use of a file's name.
class SteppedLines : public Source<std::string>, public FollowedSplits {
 public:
  SteppedLines(const std::string& path, std::function<void()> step)
      : lines_(TextLines{.path = path, .follow = Follow::NewFiles}.make()),
        files_(dynamic_cast<FollowedSplits&>(*lines_)),
        step_(std::move(step)) {}

  std::vector<std::string> discover() override { return lines_->discover(); }
  std::optional<Duration> rediscover() const override { return lines_->rediscover(); }
  std::unique_ptr<SplitReader<std::string>> open(const std::string& split, const SplitPosition& from, OperatorContext& context) override {
    step_();
    return lines_->open(split, from, context);
  }

  std::optional<std::vector<FoundSplit>> look() override { return files().look(); }
  std::optional<FoundSplit> look_at(const std::string& name) override { return files().look_at(name); }
  std::vector<FoundSplit> beside(const std::vector<std::string>& names) override { return files().beside(names); }
  std::uint64_t hash_of_head(const std::string& name, std::uint64_t bytes) override { return files().hash_of_head(name, bytes); }
  std::uint64_t hash_before(const std::string& name, std::uint64_t end) override { return files().hash_before(name, end); }
  bool removed(const std::string& name, std::uint64_t device) override { return files().removed(name, device); }

 protected:
  FollowedSplits& files() {
    step_();
    return files_;
  }

 private:
  const std::unique_ptr<Source<std::string>> lines_;
  FollowedSplits& files_;
  const std::function<void()> step_;
};

/// Also finds what a log has become, which a cluster's task needs.
class TracedLines final : public SteppedLines {
 public:
  using SteppedLines::SteppedLines;

  std::int64_t clock_ns() override { return files().clock_ns(); }
  std::vector<RotatedSplit> rotated_since(std::int64_t born_ns) override { return files().rotated_since(born_ns); }
};

/// Changes a growing log before the step of that number. `change` returns the lines that it adds. False when there are fewer steps.
bool reads_once_with(const char* pattern, int moment, const std::function<Lines(const std::filesystem::path&)>& change) {
  const TemporaryDirectory directory;
  const auto log = directory / "app.log";
  Lines written;
  int steps = 0;
  bool is_armed = false;
  const auto step = [&] {
    if (is_armed && steps++ == moment) std::ranges::copy(change(log), std::back_inserter(written));
  };
  put(log, "");
  TaskHarness task([&] { return std::make_unique<ReadSplits>(std::make_unique<SteppedLines>(directory / pattern, step)); });
  task.run();
  is_armed = true;
  for (const char* word : {"first", "second"}) {
    const Lines lines = numbered(word, 0, 600);  // more than a head
    append(log, joined(lines));
    written.insert(written.end(), lines.begin(), lines.end());
    task.advance(1s);
  }
  is_armed = false;
  task.advance(2s);
  Lines read = taken<std::string>(task);
  std::ranges::sort(read);
  std::ranges::sort(written);
  CHECK_MESSAGE(bool(read == written), "before step ", moment, ": ", read.size(), " lines of ", written.size());
  return steps > moment;
}

}  // namespace

TEST_CASE("a log is read once, whatever step of its source it is rotated before") {
  for (const char* pattern : {"*", "*.log"}) {
    for (const int count : {0, 2'000}) {
      const auto rotate = [&](const std::filesystem::path& log) {
        std::filesystem::rename(log, log.string() + ".1");
        put(log, joined(numbered("successor", 0, count)));
        return numbered("successor", 0, count);
      };
      int moment = 0;
      while (reads_once_with(pattern, moment, rotate)) ++moment;
      CHECK(moment > 10);
    }
  }
}

TEST_CASE("in a cluster a log that has rested is read once, whatever step of its source it replaces the last rotated one before") {
  for (int moment = 0;; ++moment) {
    int steps = 0;
    const TemporaryDirectory directory;
    const auto log = directory / "app.log";
    const auto rotate = [&] {
      std::filesystem::rename(log, directory / "app.log.1");
      put(log, "");
    };
    bool is_armed = false;
    const auto step = [&] {
      if (!is_armed || steps++ != moment) return;
      append(log, "last\n");
      rotate();
    };
    put(log, "monday\n");
    TaskHarness task([&] { return std::make_unique<ReadSplits>(std::make_unique<TracedLines>(log, step)); },
                     {.attempt = {.job = 3, .attempt = 1}});
    task.run();
    rotate();
    append(log, "tuesday\n");
    make_old(directory.path());
    task.advance(2s);
    is_armed = true;
    task.advance(1s);
    is_armed = false;
    task.advance(2s);
    INFO("before step ", moment);
    REQUIRE(steps > 2);
    if (steps <= moment) break;
    CHECK(taken<std::string>(task) == Lines{"monday", "tuesday", "last"});
  }
}

TEST_CASE("a log is not taken for another one while no file can be opened") {
  const TemporaryDirectory directory;
  put(directory / "app.log", "row\n");
  FollowedFiles files(directory.path());
  rlimit before{};
  REQUIRE(::getrlimit(RLIMIT_NOFILE, &before) == 0);
  const auto hash_without_descriptors = [&] {
    // The limit is restored before the exception is examined, because UBSan needs a pipe for that.
    const std::unique_ptr<rlimit, void (*)(rlimit*)> restore(&before, [](rlimit* limit) { ::setrlimit(RLIMIT_NOFILE, limit); });
    const rlimit none{0, before.rlim_max};
    ::setrlimit(RLIMIT_NOFILE, &none);
    files.hash_of_head(directory / "app.log", 4);
  };
  CHECK_THROWS_WITH_AS(hash_without_descriptors(), doctest::Contains("app.log: Too many open files"), Failure);
}

TEST_CASE("a log is read once, whatever step of its source a longer copy replaces it before") {
  const auto replace = [](const std::filesystem::path& log) {
    put(log.parent_path() / ".copy", content_of(log) + "more\n");
    std::filesystem::rename(log.parent_path() / ".copy", log);
    return Lines{"more"};
  };
  int moment = 0;
  while (reads_once_with("*", moment, replace)) ++moment;
  CHECK(moment > 10);
}

TEST_CASE("a longer copy is read on also when it has the inode of a log that was empty or began alike") {
  for (const std::string other : {"", "header\n"}) {
    const TemporaryDirectory directory;
    put(directory / "a", "header\na1\n");
    put(directory / "b", other);
    TaskHarness task(reader_of(TextLines{.path = directory.path(), .follow = Follow::NewFiles}));
    task.run();
    task.take<std::string>();
    put(directory / "b", "header\na1\na2\n");
    std::filesystem::rename(directory / "b", directory / "a");
    task.advance(1s);
    CHECK(taken<std::string>(task) == Lines{"a2"});
  }
}

TEST_CASE("a log is not forgotten when it is rotated after a long rest among many others") {
  const TemporaryDirectory directory;
  FileLineage lineage;
  const FileLineage::Clock::time_point begin;
  std::uint64_t inode = 1;
  const auto enter_many = [&](FileLineage::Clock::time_point now) {
    for (int count = 0; count < 2'000; ++count) lineage.enter({directory / "other", 1, ++inode}, now);
  };
  lineage.enter({directory / "app.log", 1, 1}, begin);
  enter_many(begin + 24h);
  CHECK(lineage.enter({directory / "app.log.1", 1, 1}, begin + 24h) == directory / "app.log");
  enter_many(begin + 48h);
  enter_many(begin + 72h);
  CHECK(lineage.first_name({directory / "app.log.2", 1, 1}) == directory / "app.log.2");
}

TEST_CASE("a last row that waits for its end when its file is removed is told") {
  const TemporaryDirectory directory;
  put(directory / "drop", "one\ntwo");
  TaskHarness task(reader_of(TextLines{.path = directory.path(), .follow = Follow::NewFiles}));
  task.run();
  std::filesystem::remove(directory / "drop");
  CHECK(warnings_of([&] { task.advance(1s); }).find("drop:2: the last row is skipped") != std::string::npos);
}
