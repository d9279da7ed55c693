#include <cstdio>

#include <doctest/doctest.h>

#include <weir/connectors/json_document.hpp>
#include <weir/elasticsearch/elasticsearch.hpp>
#include <weir/operators/changelog.hpp>

#include "contract/contract.hpp"
#include "contract/driven.hpp"
#include "contract/server_process.hpp"
#include "support/build_paths.hpp"
#include "support/skip.hpp"

namespace weir::testing {
namespace {

/// A real OpenSearch node. A place is an index.
class TestOpenSearch final : public ContractServer {
 public:
  /// Null if this machine cannot download the server.
  static TestOpenSearch* shared() {
    if (output_of({"bash", "-c", "command -v micromamba || true"}).empty()) {
      weir::testing::report_skip("there is no micromamba, which downloads OpenSearch");
      return nullptr;
    }
    static TestOpenSearch running;
    return &running;
  }

  std::string url() const { return "http://" + loopback(port_); }

  Relay& relay() override { return relay_; }
  void kill() override { process_.kill(); }
  void start() override {
    process_.start([&] { return !ask("GET", "_cluster/health?wait_for_status=yellow&timeout=1s").empty(); });
  }
  void create(const std::string& place) override {
    ask("PUT", place, R"({"settings":{"max_result_window":100000},"mappings":{"properties":{"text":{"type":"keyword"}}}})");
  }
  void put(const std::string& /*place*/, const std::vector<ContractRow>& /*rows*/) override { FAIL("there is no source"); }
  std::vector<ContractRow> get(const std::string& place) override {
    ask("POST", place + "/_refresh");
    const std::string hits = ask("GET", place + "/_search?size=100000&filter_path=hits.hits._source");
    JsonDocument json;
    REQUIRE(!json.parse(hits));
    std::vector<ContractRow> rows;
    for (std::uint32_t node = 0; node < json.node(0).next; ++node) {
      if (json.node(node).kind == JsonKind::Text && json.text(node) == "_source") rows.push_back(row_of_json(json.source(node + 1)));
    }
    return rows;
  }
  bool fill(const std::string& place) override { return !ask("PUT", place + "/_settings", R"({"blocks.write":true})").empty(); }
  void make_room(const std::string& place) override { ask("PUT", place + "/_settings", R"({"blocks.write":false})"); }

 private:
  TestOpenSearch() { start(); }

  std::string ask(const char* method, const std::string& path, std::string_view body = {}) {
    StoreAnswer answer = http_.send({method, url() + "/" + path, {"Content-Type: application/json"}, body});
    if (answer.status / 100 != 2) throw Failure("OpenSearch answers " + answer.body);
    return std::move(answer.body);
  }

  ServerFolder folder_;
  std::uint16_t port_ = new_port();
  Relay relay_{port_};
  StopSignal never_;
  StoreHttpClient http_{"OpenSearch", "", never_};
  ServerProcess process_{{"bash", source_dir() + "/tests/connectors/elasticsearch/server.sh", folder_ / "", std::to_string(port_),
                          "opensearch", "action.auto_create_index=false"},
                         folder_ / "log"};
};

}  // namespace

TEST_CASE("the search sink keeps the contract") {
  TestOpenSearch* const server = TestOpenSearch::shared();
  if (server == nullptr) return;
  constexpr std::size_t kTooLongForKeyword = 40'000;  // bytes; Lucene's limit is 32,766
  check_sink_contract(*server, {.job = "elasticsearch_contract", .kills = 4, .refused_bytes = kTooLongForKeyword, .all_clauses = true});
}

TEST_CASE("changes replace, move and delete documents") {
  TestOpenSearch* const server = TestOpenSearch::shared();
  if (server == nullptr) return;
  using RowChange = Change<ContractRow>;
  for (const char* const index : {"dynamic-1", "dynamic-2"}) server->create(index);
  DrivenSink<RowChange> sink(SearchIndex{.cluster = {.hosts = {server->url()}}, .index = "dynamic-{key}", .key = {"n"}});
  sink.publish({RowChange::insert({1, 1, "a"}), RowChange::insert({2, 1, "b"}), RowChange::insert({3, 1, "c"})});
  sink.await([&] { return server->get("dynamic-1").size() == 3; });
  sink.publish({RowChange::update({1, 1, "a"}, {1, 1, "d"}), RowChange::update({2, 1, "b"}, {2, 2, "b"}), RowChange::remove({3, 1, "c"})});
  sink.await([&] { return server->get("dynamic-1").size() == 1 && !server->get("dynamic-2").empty(); });
  CHECK(server->get("dynamic-1") == std::vector<ContractRow>{{1, 1, "d"}});
  CHECK(server->get("dynamic-2") == std::vector<ContractRow>{{2, 2, "b"}});
}

}  // namespace weir::testing
