// Paths of files that lie in another place now.
#include <weir/base/moved_paths.hpp>

#include <doctest/doctest.h>

using namespace weir;

TEST_CASE("a path is moved by the longest beginning that fits, by whole names") {
  const MovedPaths paths = parse_moved({"/a=/x", "/a/b/=/y/", "/c=/"}).or_throw();
  CHECK(moved(paths, "/a/file") == "/x/file");
  CHECK(moved(paths, "/a/b/file") == "/y/file");
  CHECK(moved(paths, "/a/b") == "/y");
  CHECK(moved(paths, "/a/bc") == "/x/bc");
  CHECK(moved(paths, "/ab") == "/ab");
  CHECK(moved(paths, "/c/d") == "/d");
  CHECK(moved(paths, "text") == "text");
}

TEST_CASE("what was moved deeper into its own folder is not moved again") {
  const MovedPaths paths = parse_moved({"/a=/a/old"}).or_throw();
  CHECK(moved(paths, "/a/file") == "/a/old/file");
  CHECK(moved(paths, "/a/old/file") == "/a/old/file");
}

TEST_CASE("what is no move is refused") {
  for (const std::string wrong : {"/a", "=/b", "/a="})
    CHECK(parse_moved({wrong}).error().message == "expected OLD=NEW, not '" + wrong + "'");
  CHECK(parse_moved({"/a=/b", "/a/=/c"}).error().message == "/a is moved twice");
}

TEST_CASE("the widest move that makes one path of another is named") {
  CHECK(move_between("/home/ann/project/in/x.csv", "/data/project/in/x.csv") == "/home/ann=/data");
  CHECK(move_between("/project/in/x.csv", "/data/project/in/x.csv") == "/project=/data/project");
  CHECK(move_between("/a/x.csv", "/a/y.csv") == "/a/x.csv=/a/y.csv");
}

TEST_CASE("what names no path stays empty when everything has moved") {
  const MovedPaths paths = parse_moved({"/=/mnt"}).or_throw();
  CHECK(moved(paths, "") == "");
  CHECK(moved(paths, "/in/x.csv") == "/mnt/in/x.csv");
}
