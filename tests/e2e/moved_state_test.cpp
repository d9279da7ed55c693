// A project's folder is moved, or copied to another machine, while its job stands still: input, output and state. The job goes on there.
#include <doctest/doctest.h>

#include <algorithm>
#include <csignal>
#include <fstream>
#include <sstream>

#include "support/build_paths.hpp"
#include "support/daemons.hpp"
#include "support/process.hpp"
#include "support/temporary_directory.hpp"

using weir::testing::content_of;
using weir::testing::Daemons;
using weir::testing::Process;
using weir::testing::TemporaryDirectory;

namespace {

constexpr std::chrono::milliseconds kPatience(60'000);  // bounds a hung program; no test waits for it to pass
constexpr int kLines = 6000;                            // of the longer file

using Words = std::vector<std::string>;

/// A folder with two input files, one of which is read to its end when the job is stopped.
class Project {
 public:
  explicit Project(std::filesystem::path folder) : folder_(std::move(folder)) {
    std::filesystem::create_directories(folder_ / "in");
    std::filesystem::create_directories(folder_ / "out");
    write("short.txt", "one\ntwo\n");
    std::string longer;
    for (int line = 0; line < kLines; ++line) longer += "line " + std::to_string(line) + '\n';
    write("long.txt", longer);
  }

  const std::filesystem::path& folder() const { return folder_; }
  void move(const std::filesystem::path& to) {
    std::filesystem::rename(folder_, to);
    folder_ = to;
  }
  void write(const std::string& file, const std::string& text) const { std::ofstream(folder_ / "in" / file) << text; }
  Words options() const { return {"input=" + (folder_ / "in/*.txt").string(), "output=" + (folder_ / "out").string()}; }

  std::unique_ptr<Process> start(const Words& more) const {
    Words words{"--state-dir", folder_ / "state", "--checkpoint-interval", "50ms", "--parallelism", "2"};
    for (const std::string& option : options()) words.push_back("--" + option);
    words.insert(words.end(), more.begin(), more.end());
    return std::make_unique<Process>(std::filesystem::path(weir::testing::bin_dir()) / "paced_lines", words, folder_ / "printed");
  }
  int run(const Words& more) const {
    const auto status = start(more)->wait_for(kPatience);
    REQUIRE_MESSAGE(status, "paced_lines hangs");
    return *status;
  }
  /// Until some rows are published.
  void run_half_way(int signal) const {
    const auto process = start({"--rate", "2000"});
    while (rows().size() < 500) REQUIRE_MESSAGE(!process->wait_for(std::chrono::milliseconds(10)), printed());
    process->signal(signal);
    REQUIRE(process->wait_for(kPatience));
  }
  std::string printed() const { return content_of(folder_ / "printed"); }

  Words rows() const { return sorted(content_of(folder_ / "out/lines.csv")); }
  Words part_rows() const {
    std::string all;
    for (const auto& part : std::filesystem::directory_iterator(folder_ / "out/parts")) {
      if (part.path().filename().string().front() != '.') all += content_of(part.path());
    }
    return sorted(all);
  }
  /// Every line of the input once, in both outputs.
  void check_complete() const {
    std::string input;
    for (const auto& file : std::filesystem::directory_iterator(folder_ / "in")) input += content_of(file.path());
    const Words expected = sorted(input);
    CHECK(rows() == expected);
    CHECK(part_rows() == expected);
  }

 private:
  static Words sorted(const std::string& text) {
    std::istringstream in(text);
    Words lines;
    for (std::string line; std::getline(in, line);) {
      if (line != "text") lines.push_back(line);  // the header of each file
    }
    std::sort(lines.begin(), lines.end());
    return lines;
  }

  std::filesystem::path folder_;
};

struct Folders {
  TemporaryDirectory directory;
  std::filesystem::path before = directory / "before";
  std::filesystem::path after = directory / "after";
  std::string move() const { return before.string() + "=" + after.string(); }
};

}  // namespace

TEST_CASE("a job whose whole folder was moved says what would do, and then goes on as if it had stayed") {
  for (const int signal : {SIGINT, SIGKILL}) {
    CAPTURE(signal);
    const Folders folders;
    Project project(folders.before);
    project.run_half_way(signal);
    project.move(folders.after);
    CHECK(project.run({"--resume"}) == 1);
    CHECK_MESSAGE(project.printed().find("--moved " + folders.move()) != std::string::npos, project.printed());
    REQUIRE_MESSAGE(project.run({"--resume", "--moved", folders.move()}) == 0, project.printed());
    project.check_complete();
  }
}

TEST_CASE("what was read to its end in another folder is not read again with the files that came since") {
  const Folders folders;
  Project project(folders.before);
  REQUIRE(project.run({"--savepoint", project.folder() / "savepoint"}) == 0);
  project.move(folders.after);
  project.write("more.txt", "three\nfour\n");
  const Words next{"--start-over", "--from-savepoint", project.folder() / "savepoint"};
  CHECK(project.run(next) == 1);
  CHECK_MESSAGE(project.printed().find("--moved " + folders.move()) != std::string::npos, project.printed());
  Words moved = next;
  moved.insert(moved.end(), {"--moved", folders.move()});
  REQUIRE_MESSAGE(project.run(moved) == 0, project.printed());
  project.check_complete();
}

TEST_CASE("a cluster's job goes on from a savepoint with its files in another folder") {
  const Folders folders;
  Project project(folders.before);
  Daemons nodes(folders.directory / "cluster", 2, {"--slots", "2"});
  const auto submit = [&](const Words& more) {
    Words words{"--parallelism", "2", "--checkpoint-interval", "50ms"};
    for (const std::string& option : project.options()) words.insert(words.end(), {"--set", option});
    words.insert(words.end(), more.begin(), more.end());
    return nodes.submit("paced_lines", words);
  };
  const std::string savepoint = folders.directory / "savepoint";
  const std::uint64_t first = submit({"--set", "rate=2000"});
  nodes.await_checkpoint(first, 2);
  nodes.ask({"savepoint", std::to_string(first), savepoint, "--wait"});
  project.move(folders.after);
  const auto refused = nodes.await_end(submit({"--from-savepoint", savepoint}));
  CHECK(refused.status == "failed");
  CHECK_MESSAGE(refused.message.find("--moved " + folders.move()) != std::string::npos, refused.message);
  const auto end = nodes.await_end(submit({"--from-savepoint", savepoint, "--moved", folders.move()}));
  CHECK_MESSAGE(end.status == "finished", end.message);
  project.check_complete();
}
