#include <weir/connectors/secret.hpp>

#include <fstream>

#include <doctest/doctest.h>

#include "support/temporary_directory.hpp"

using namespace weir;

TEST_CASE("a secret's file gives its content or a message that names the cause") {
  const testing::TemporaryDirectory directory;
  std::ofstream(directory / "windows") << "a b\r\n";
  std::ofstream(directory / "nothing") << "";
  const auto read = [](const std::filesystem::path& file) { return Secret::file(file).read("the password"); };
  CHECK(read(directory / "windows") == "a b");
  CHECK_THROWS_WITH(read(directory / "nothing"), doctest::Contains("nothing is empty"));
  CHECK_THROWS_WITH(read(directory / "absent"), doctest::Contains("No such file"));
  CHECK_THROWS_WITH(read(directory.path()), doctest::Contains("Is a directory"));
}
