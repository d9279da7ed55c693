// A job on a node whose sink waits for a server that is not there.
#include <doctest/doctest.h>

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

}  // namespace weir::testing
