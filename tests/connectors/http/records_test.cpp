#include <doctest/doctest.h>

#include <random>

#include <weir/http/http.hpp>
#include <weir/http/url.hpp>
#include <weir/weir.hpp>

#include "http/server.hpp"
#include "support/seeds.hpp"

namespace weir::testing {

TEST_CASE("a lookup finds no, one or several rows for each record") {
  TestWebService& service = TestWebService::shared();
  service.put("one", {contract_row(1)});
  service.put("two", {contract_row(2), contract_row(3)});
  const HttpLookup<ContractRow> lookup{.endpoint = service.endpoint("/{{name}}"), .key = {"name"}, .cache = {.max_keys = 2}};
  const auto combine = [](std::string name, const std::vector<ContractRow>& rows) {
    for (const ContractRow& row : rows) name += " " + std::to_string(row.n);
    return name;
  };
  Pipeline pipeline("look up");
  const Collected<std::string> found;
  pipeline.source("names", collection<std::string>({"two", "one?", "one", "..", "two"}), {.parallelism = 1})
      .async<std::string>("rows", lookup.join(std::identity(), combine), {.parallelism = 1})
      .sink("found", found, {.parallelism = 1});
  pipeline.run();
  CHECK(found.records() == std::vector<std::string>{"two 2 3", "one?", "one 1", "..", "two 2 3"});
}

TEST_CASE("a receipt is forgotten only when it is both old and not among the newest") {
  OperatorState state({.operator_name = "posted", .ownership = {{0, 2}, 2}});
  http::Receipts receipts(state, std::chrono::minutes(1));
  const auto add = [&](std::int64_t number, std::int64_t time_ms) { receipts.add({.key = std::to_string(number)}, {number, time_ms}); };
  constexpr std::int64_t kKept = http::Receipts::kAlwaysKept;
  for (std::int64_t number = 1; number <= kKept + 1; ++number) add(number, 0);
  CHECK(receipts.find({.key = "1"}) != nullptr);
  add(kKept + 2, 61'000);
  CHECK(receipts.find({.key = "2"}) == nullptr);
  CHECK(receipts.find({.key = "3"}) != nullptr);
}

TEST_CASE("mutated bodies, paths, links, templates and status codes are parsed or refused") {
  std::mt19937_64 random(Seeds(1).first);
  const auto mutated = [&](std::string text) {
    constexpr std::string_view kBytes = "{}[]\"\\,;:<>=/.~!\n 0X\xff";
    for (auto edits = random() % 4; edits > 0 && !text.empty(); --edits) {
      const std::size_t at = random() % text.size();
      text.replace(at, random() % 3, random() % 3, kBytes[random() % kBytes.size()]);
    }
    return text;
  };
  const std::string links = R"(</a,b>; title="x, rel=next; \""; rel=prev, </c;d>; REL="last next")";
  CHECK(http::next_link(links) == "/c;d");
  for (int round = 0; round < 5'000; ++round) {
    const std::string text = mutated(round % 2 == 0 ? R"({"a": [{"b": "\u00fc"}, 1.5, null]})" : "[{},\n\"a\"]\n{\"b\":1}\n");
    for (const auto& framing :
         {http::framing_of({}, {}), http::framing_of({}, {}, mutated("$.a[0]")), http::framing_of({RowFormat::Csv}, {})}) {
      const auto body = http::Body::split(text, framing);
      std::size_t bytes = 0;
      for (const auto& message : body ? body->messages() : std::span<const http::BodyMessage>()) bytes += message.value->size();
      REQUIRE(bytes <= text.size());
    }
    REQUIRE(http::next_link(mutated(links)).value_or("").size() < 2 * links.size());
    try {
      REQUIRE(!HttpStatusCodes(mutated("2XX,!204").c_str()).contains(600));
      const http::RequestTemplate shape({"POST", mutated("http://host/{{k}}?q={{k}}"), mutated(R"({"a":"<{{k}}>"})")}, {"k"});
      const std::string url = shape.fill({{"@other/", R"("@other/")"}})->url;
      REQUIRE(url.find("@other/") == std::string::npos);
    } catch (const PermanentFailure& refusal) {
      REQUIRE(*refusal.what() != '\0');
    }
  }
}

}  // namespace weir::testing
