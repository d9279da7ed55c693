// State that releases before this one have stored goes on as it was. tests/compat/VERSION has folders that tests/jobs/kept_state.cpp left
// in the middle of its input, since 0.5.0 with --joins. A release that changes what is stored adds its own, with tests/compat/make.
//
//   stopped/   a savepoint, and the output so far
//   killed/    after kill -9: the state directory, and the output so far
//   node/      after kill -9 of a node: its data directory without the bundle, and the output so far
#include <doctest/doctest.h>

#include <algorithm>
#include <fstream>
#include <functional>

#include <weir/node/api_types.hpp>

#include "support/build_paths.hpp"
#include "support/daemons.hpp"
#include "support/process.hpp"
#include "support/temporary_directory.hpp"

using weir::testing::content_of;
using weir::testing::Process;
using weir::testing::TemporaryDirectory;

namespace {

using Words = std::vector<std::string>;

/// Runs the job to its end, with its output in `directory`. The rows, sorted.
Words rows_of(const std::filesystem::path& directory, Words arguments) {
  arguments.insert(arguments.end(), {"--output", directory / "rows.csv"});
  Process process(std::filesystem::path(weir::testing::bin_dir()) / "kept_state", arguments, directory / "printed");
  const auto status = process.wait_for(std::chrono::minutes(1));  // bounds a hung program
  REQUIRE_MESSAGE(status == 0, content_of(directory / "printed"));
  Words rows;
  std::ifstream file(directory / "rows.csv");
  for (std::string row; std::getline(file, row);) rows.push_back(row);
  std::sort(rows.begin(), rows.end());
  return rows;
}

/// Continues the job in that folder of each release, and compares its rows with those of one run. `from` gives the options that name the
/// state in a copy of the folder.
void check_kept(const std::string& folder, const std::function<Words(const std::filesystem::path&)>& from) {
  std::size_t releases = 0;
  for (const auto& release : std::filesystem::directory_iterator(std::filesystem::path(weir::testing::source_dir()) / "tests/compat")) {
    if (!release.is_directory() || !std::filesystem::exists(release.path() / folder)) continue;
    CAPTURE(release.path().string());
    const Words job = release.path().filename() == "0.1.0" ? Words{} : Words{"--joins"};
    const Words expected = rows_of(TemporaryDirectory().path(), job);
    CHECK(expected.size() > 700);
    for (const std::string parallelism : {"1", "2", "3"}) {
      CAPTURE(parallelism);
      const TemporaryDirectory copy;
      std::filesystem::copy(release.path() / folder, copy.path(), std::filesystem::copy_options::recursive);
      Words arguments = from(copy.path());
      arguments.insert(arguments.end(), job.begin(), job.end());
      arguments.insert(arguments.end(), {"--parallelism", parallelism, "--moved", "/tmp/weir-kept/" + folder + "=" + copy.path().string()});
      CHECK(rows_of(copy.path(), arguments) == expected);
      // A run from the beginning would give the same rows.
      CHECK_MESSAGE(content_of(copy / "printed").find("continuing from") != std::string::npos, content_of(copy / "printed"));
    }
    ++releases;
  }
  CHECK(releases > 0);
}

}  // namespace

TEST_CASE("a savepoint of an earlier release gives the rows of one run, at any parallelism") {
  check_kept("stopped", [](const std::filesystem::path& copy) { return Words{"--from-savepoint", copy / "savepoint"}; });
}

TEST_CASE("a job that was killed under an earlier release resumes from its state directory, at any parallelism") {
  check_kept("killed", [](const std::filesystem::path& copy) { return Words{"--state-dir", copy / "state", "--resume"}; });
}

TEST_CASE("a node goes on with the data of an earlier release: it knows its job's changes, and gives a savepoint of it") {
  check_kept("node", [](const std::filesystem::path& copy) {
    std::filesystem::rename(copy / "data", copy / "node0");
    weir::testing::Daemons node(copy, 1);
    Words changes;
    for (const auto& change : weir::api::from_json<weir::api::ChangeList>(node.ask({"changes", "kept_state"})).or_throw().changes) {
      changes.push_back(change.what + ": " + change.status);
    }
    CHECK(changes == Words{"pause sales: done", "'sales' at most 900/s: done", "parallelism 2 to 3: done"});
    node.ask({"cancel", "1"});
    REQUIRE(node.await_end(1).status == "cancelled");
    node.ask({"savepoint", "1", copy / "savepoint", "--wait"});
    return Words{"--from-savepoint", copy / "savepoint"};
  });
}
