#include <weir/node/recent_log.hpp>

#include <doctest/doctest.h>

namespace weir {
namespace {

using Texts = std::vector<std::string>;

template <class Line>
Texts texts_of(const std::vector<Line>& lines) {
  Texts texts;
  for (const Line& line : lines) texts.push_back(line.text);
  return texts;
}

/// A word of letters for each number.
std::string word(int number) {
  std::string text = std::to_string(number);
  for (char& digit : text) digit = static_cast<char>(digit - '0' + 'a');
  return text;
}

TEST_CASE("lines that differ in their numbers are counted, and push nothing out") {
  RecentLog log;
  log.add({1, 7, "orders", "info", "opened"});
  for (int row = 0; row < 10'000; ++row) log.add({2 + row, 7, "orders", "warning", "bad row in.csv:" + std::to_string(row)});
  const wire::RecentLines kept = log.lines(0, 100);
  CHECK(texts_of(kept.lines) == Texts{"bad row in.csv:9999", "bad row in.csv:9998", "bad row in.csv:9997", "opened"});
  REQUIRE(kept.kinds.size() == 2);
  CHECK(kept.kinds[0].count == 10'000);
  CHECK(kept.kinds[0].first_ms == 2);
}

TEST_CASE("digits within a name tell lines apart") {
  RecentLog log;
  for (const char* node : {"n1", "n2", "n3", "n4"}) log.add({1, 0, "", "info", std::string("node '") + node + "' is up"});
  CHECK(log.lines(0, 100).kinds.size() == 4);
}

TEST_CASE("a job that says ever new things keeps to its share, and all jobs together to theirs") {
  RecentLog log;
  log.add({1, 1, "quiet", "info", "opened"});
  for (int line = 0; line < 5000; ++line) log.add({2, 2, "loud", "info", word(line)});
  CHECK(texts_of(log.lines(1, 100).lines) == Texts{"opened"});
  CHECK(log.lines(2, 1000).lines.size() == 200);
  for (JobId job = 3; job < 3000; ++job) log.add({3, job, "short", "info", "finished"});
  CHECK(log.lines(1, 100).lines.empty());
  CHECK(log.lines(2999, 100).lines.size() == 1);
  CHECK(log.lines(0, 1'000'000).lines.size() == kMostRecentLines);
}

TEST_CASE("a long line is cut between two characters") {
  RecentLog log;
  log.add({1, 1, "job", "info", std::string(499, 'x') + "äöü"});
  CHECK(log.lines(0, 1).lines.at(0).text == std::string(499, 'x') + "…");
}

TEST_CASE("a line of the job's code can have a label for its level") {
  CHECK(level_of_output("parse: warning: bad row") == "warning");
  CHECK(level_of_output("libfoo: error: out of memory") == "error");
  CHECK(level_of_output("no error: all is well") == "info");
}

TEST_CASE("the lines of all nodes are merged by time, and their repeats are added up") {
  RecentLog a;
  RecentLog b;
  a.add({10, 7, "orders", "warning", "bad row 1"});
  b.add({20, 7, "orders", "warning", "bad row 2"});
  b.add({25, 0, "", "info", "leading"});
  a.add({30, 7, "orders", "warning", "bad row 3"});
  const api::RecentLogInfo all = merge_recent_lines({{{"a", {}, a.lines(0, 3)}, {"b", {}, b.lines(0, 3)}}, {"d", "c"}}, 3, 99);
  CHECK(texts_of(all.lines) == Texts{"bad row 3", "leading", "bad row 2"});
  CHECK(all.lines[0].job == "orders");
  CHECK(all.lines[1].node == "b");
  CHECK_FALSE(all.lines[1].job_id);
  REQUIRE(texts_of(all.repeated) == Texts{"bad row 3"});
  CHECK(all.repeated[0].count == 3);
  CHECK(all.repeated[0].first_ms == 10);
  CHECK(all.silent == Texts{"c", "d"});
}

}  // namespace
}  // namespace weir
