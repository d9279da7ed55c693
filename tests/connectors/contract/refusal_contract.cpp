// The clauses about rows that a server refuses.
#include <algorithm>
#include <fstream>
#include <random>
#include <sstream>

#include <doctest/doctest.h>

#include "contract/contract_run.hpp"
#include "support/seeds.hpp"

namespace weir::testing {
namespace {

/// A run whose server refuses long texts.
class RefusalRun : public ContractRun {
 public:
  RefusalRun(ContractServer& server, const ContractTerms& terms, const std::string& role) : ContractRun(server, terms, role) {
    server.refuse_long_texts(place);
  }

  /// The number of a bad row. Nothing else in a message looks like it.
  static std::string name_of(int bad) { return std::to_string(-424'200 - bad); }

  /// Good rows with a bad one in their middle.
  void feed_mixed() {
    feed(kHalf);
    feed_bad();
    feed(kHalf);
  }
  void feed_bad() {
    std::string text(terms.refused_bytes, ' ');
    for (char& letter : text) letter = static_cast<char>('a' + random() % 26);
    std::ofstream(path("rows.json"), std::ios::app) << json_of({std::stoll(name_of(bad_)), bad_ % 10, text}) + '\n';
    ++bad_;
  }

  /// With no checkpoint but those that the job asks for.
  void resume_rarely(const std::string& refused, std::vector<std::string> words = {}) {
    words.insert(words.end(),
                 {"--state-dir", path("state"), "--resume", "--checkpoint-interval", "1h", "--parallelism", "2", "--refused", refused});
    start(words);
  }
  void await_printed(const std::string& text) {
    await("'" + text + "'", [&] { return has_printed(text); });
  }

  /// How often each bad row is in the stream of bad rows.
  std::vector<int> collected() const {
    std::vector<int> times(static_cast<std::size_t>(bad_));
    std::istringstream lines(content_of(path("rows.json.refused")));
    for (std::string line; std::getline(lines, line) && !lines.eof();) {
      const std::size_t text = line.find(R"("text":")");
      const std::size_t name = line.find(name_of(0).substr(0, 5), text);
      REQUIRE_MESSAGE(name != std::string::npos, "a good row was collected: ", line.substr(0, 500));
      REQUIRE(line.size() > terms.refused_bytes);
      ++times.at(std::stoul(line.substr(name + 5, 2)));
    }
    return times;
  }
  void await_collected() {
    await("all bad rows", [&] { return std::ranges::count(collected(), 0) == 0; });
  }
  void check_collected() {
    check();
    CHECK_MESSAGE(std::ranges::count(collected(), 1) == bad_, printed());
  }

  void check_failure() {
    CHECK(await_end() != 0);
    const std::string said = printed();
    for (const std::string& part : {server.relay().address(), name_of(0), terms.refused_column, std::string("BadRows::Skip")})
      CHECK_MESSAGE(said.find(part) != std::string::npos, part, " is missing in: ", said);
  }

  std::mt19937_64 random{Seeds(1).first};

 private:
  static constexpr std::int64_t kHalf = 50;

  int bad_ = 0;  // rows so far
};

void skips_after_a_failure(RefusalRun&& run) {
  run.feed_mixed();
  run.resume(2);
  run.check_failure();
  run.resume(1);
  run.check_failure();
  run.resume(3, {"--refused", "skip", "--stats", run.path("stats")});
  run.await_printed("1 bad row of ");
  CHECK(run.has_printed(RefusalRun::name_of(0)));
  run.feed_mixed();
  run.await_all();
  run.stop();
  run.check();
  CHECK(content_of(run.path("stats")).find("bad_rows") != std::string::npos);
}

/// The second run publishes the good rows and is killed before any checkpoint knows of the bad one.
void remembers_a_refusal(RefusalRun&& run) {
  run.feed_mixed();
  run.resume(2);
  run.check_failure();
  run.resume_rarely("skip");
  run.await_printed("1 bad row of ");
  run.resume(3, {"--refused", "collect"});
  run.await_all();
  run.await_collected();
  run.stop();
  run.check_collected();
}

void collects_after_a_stop(RefusalRun&& run) {
  run.feed_mixed();
  run.resume_rarely("collect", {"--savepoint", run.path("savepoint")});
  run.await_printed("read a bad row");
  run.stop();
  const bool came = run.collected().at(0) == 1;  // from a sink that does not wait for checkpoints
  CHECK_MESSAGE((came || run.has_printed("reach their stream only when it is resumed: 1; the first: ")), run.printed());
  run.forget_checkpoints();
  run.resume(3, {"--refused", "collect", "--from-savepoint", run.path("savepoint")});
  run.await_all();
  run.await_collected();
  run.stop();
  run.check_collected();
}

void collects_through_kills(RefusalRun&& run) {
  run.feed_mixed();
  run.resume(2, {"--refused", "collect"});
  run.await_all();
  for (int kill = 0; kill < run.terms.kills; ++kill) {
    if (kill % 2 == 1) run.server.relay().drop_answer(1 + static_cast<int>(run.random() % 8));
    run.feed_mixed();
    run.await_all();
    run.feed_mixed();
    if (kill % 2 == 0) run.resume(1 + static_cast<int>(run.random() % 3), {"--refused", "collect"});
  }
  run.await_all();
  run.await_collected();
  run.stop();
  run.check_collected();
}

}  // namespace

void check_refusal_contract(ContractServer& server, const ContractTerms& terms) {
  if (terms.refused_bytes == 0) return;
  SUBCASE("a refused row fails the job by name and is skipped when the job is resumed") { skips_after_a_failure({server, terms, "write"}); }
  if (!terms.all_clauses) return;
  SUBCASE("a row that was refused just before a kill is still collected") { remembers_a_refusal({server, terms, "write"}); }
  SUBCASE("a row that is refused when the job stops is told and comes when it goes on") { collects_after_a_stop({server, terms, "write"}); }
  SUBCASE("refused rows are collected once through kills and lost answers") { collects_through_kills({server, terms, "write"}); }
  SUBCASE("refused rows are collected before the job ends") {
    RefusalRun run(server, terms, "write-and-end");
    run.feed_mixed();
    run.feed_bad();
    SUBCASE("with checkpoints") { run.resume_rarely("collect"); }
    SUBCASE("without checkpoints") { run.start({"--parallelism", "2", "--refused", "collect"}); }
    SUBCASE("after it has failed in its last checkpoint") {
      run.resume_rarely("fail");
      CHECK(run.await_end() != 0);
      run.resume_rarely("collect");
    }
    REQUIRE_MESSAGE(run.await_end() == 0, run.printed());
    run.check_collected();
  }
}

}  // namespace weir::testing
