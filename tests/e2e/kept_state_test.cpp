// State that releases before this one have stored goes on as it was. tests/compat has a savepoint of tests/jobs/kept_state.cpp from each of
// them, taken in the middle of its input; a release that changes what is stored adds its own:
//
//   build/bin/kept_state --output rows.csv --state-dir state --rate 5000 --savepoint tests/compat/VERSION      then Ctrl-C after two seconds
#include <doctest/doctest.h>

#include <algorithm>
#include <fstream>

#include "support/build_paths.hpp"
#include "support/process.hpp"
#include "support/temporary_directory.hpp"

using weir::testing::content_of;
using weir::testing::Process;
using weir::testing::TemporaryDirectory;

namespace {

std::vector<std::string> rows_of(std::vector<std::string> arguments) {
  const TemporaryDirectory directory;
  arguments.insert(arguments.end(), {"--output", directory / "rows.csv"});
  Process process(std::filesystem::path(weir::testing::bin_dir()) / "kept_state", arguments, directory / "printed");
  const auto status = process.wait_for(std::chrono::minutes(1));  // bounds a hung program
  REQUIRE_MESSAGE(status == 0, content_of(directory / "printed"));
  std::vector<std::string> rows;
  std::ifstream file(directory / "rows.csv");
  for (std::string row; std::getline(file, row);) rows.push_back(row);
  std::sort(rows.begin(), rows.end());
  return rows;
}

}  // namespace

TEST_CASE("a savepoint of an earlier release gives the rows of one run, at any parallelism") {
  const std::vector<std::string> expected = rows_of({});
  CHECK(expected.size() > 700);
  std::size_t savepoints = 0;
  for (const auto& kept : std::filesystem::directory_iterator(std::filesystem::path(weir::testing::source_dir()) / "tests/compat")) {
    CAPTURE(kept.path().string());
    // Opened for reading alone, and yet in a copy: the sources may lie where nothing can be written.
    const TemporaryDirectory directory;
    std::filesystem::copy(kept.path(), directory / "savepoint", std::filesystem::copy_options::recursive);
    for (const std::string parallelism : {"1", "3"}) {
      CHECK(rows_of({"--from-savepoint", directory / "savepoint", "--parallelism", parallelism}) == expected);
    }
    ++savepoints;
  }
  CHECK(savepoints > 0);
}
