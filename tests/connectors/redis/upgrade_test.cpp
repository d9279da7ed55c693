// Jobs on a node that are changed while their sink waits or has bad rows.
#include <doctest/doctest.h>

#include <algorithm>
#include <fstream>

#include "redis/server.hpp"
#include "support/daemons.hpp"

namespace weir::testing {

TEST_CASE("an upgrade corrects the address of a sink that waits, and the rows of meanwhile arrive once") {
  TestRedis& redis = TestRedis::shared();
  redis.create("rows");
  ServerFolder folder;
  Daemons nodes(folder / "cluster", 1, {});
  const std::string right = "port=" + std::to_string(redis.relay().port());
  folder.write("1.jsonl", "{\"n\": 1, \"key\": 1, \"text\": \"a\"}\n");
  const std::uint64_t job =
      nodes.submit("redis_contract", {"--set", right, "--set", "place=rows", "--set", "password-file=" + folder / "password", "--set",
                                      "role=write", "--set", "file=" + folder / "*.jsonl", "--checkpoint-interval", "100ms"});
  const std::string id = std::to_string(job);
  eventually("the first row", [&] { return !redis.get("rows").empty(); });

  nodes.ask({"upgrade", id, "--set", "port=" + std::to_string(new_port())});
  folder.write("2.jsonl", "{\"n\": 2, \"key\": 1, \"text\": \"b\"}\n");
  eventually("the second row at the sink", [&] { return nodes.ask({"job", id}).find(R"("records_written":1,)") != std::string::npos; });
  REQUIRE_FALSE(nodes.await_checkpoint(job, nodes.status(job).checkpoint + 1).ended());

  nodes.ask({"upgrade", id, "--set", right});
  nodes.ask({"stop", id, "--wait"});
  CHECK(redis.get("rows") == std::vector<ContractRow>{{1, 1, "a"}, {2, 1, "b"}});
}

TEST_CASE("rows that are refused while a job is rescaled are collected once") {
  TestRedis& redis = TestRedis::shared();
  redis.create("rows");
  redis.refuse_long_texts("rows");
  ServerFolder folder;
  Daemons nodes(folder / "cluster", 1, {});
  std::int64_t fed = 0;
  const auto feed = [&] {
    const ContractRow bad{-1 - fed, fed, std::string(TestRedis::terms().refused_bytes, 'x')};
    std::ofstream(folder / "rows.json", std::ios::app) << json_of(bad) + "\n" + json_of(contract_row(fed)) + "\n";
    ++fed;
  };
  feed();
  const std::string id = std::to_string(nodes.submit(
      "redis_contract",
      {"--set", "port=" + std::to_string(redis.relay().port()), "--set", "place=rows", "--set", "password-file=" + folder / "password",
       "--set", "role=write", "--set", "refused=collect", "--set", "file=" + folder / "rows.json", "--checkpoint-interval", "1h"}));
  // Each change takes the first checkpoint that has the last bad row.
  for (const char* tasks : {"2", "1"}) {
    eventually("the bad row", [&] { return nodes.ask({"logs", id}).find("read a bad row: " + std::to_string(-fed)) != std::string::npos; });
    nodes.ask({"rescale", id, "server", tasks});
    feed();
  }
  nodes.ask({"tune", id, "checkpoint-interval=50ms"});
  const auto collected = [&] { return std::ranges::count(content_of(folder / "rows.json.refused"), '\n'); };
  eventually("all rows", [&] { return std::ssize(redis.get("rows")) >= fed && collected() >= fed; });
  nodes.ask({"stop", id, "--wait"});
  CHECK(std::ssize(redis.get("rows")) == fed);
  CHECK(collected() == fed);
}

}  // namespace weir::testing
