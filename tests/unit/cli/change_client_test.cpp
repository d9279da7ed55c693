// Which requests for changes are made again, with nodes that the test plays.
#include <doctest/doctest.h>

#include <fstream>
#include <future>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <weir/cli/change_client.hpp>

#include "support/api_server.hpp"
#include "support/loopback_server.hpp"
#include "support/temporary_directory.hpp"

using namespace weir;
using weir::testing::ApiReply;
using weir::testing::ApiRequest;
using weir::testing::ApiServer;

namespace {

/// Gives these replies in order, and the last one from then on.
ApiServer::Answer in_turn(std::vector<ApiReply> replies) {
  return [replies = std::move(replies), next = std::size_t{0}](const ApiRequest&) mutable {
    return replies.at(next + 1 < replies.size() ? next++ : next);
  };
}

cli::Connection connection_to(const std::string& nodes) { return {.node = nodes, .token_file = {}, .ca = {}}; }

ApiReply change_seven() { return {api::to_json(api::ChangeInfo{.id = 7})}; }
ApiReply changes_reply(std::vector<api::ChangeInfo> changes = {}) { return {api::to_json(api::ChangeList{std::move(changes)})}; }
ApiReply leader_lost() { return {api::to_json(api::ErrorInfo{"the leader was lost"}), 504}; }
ApiReply too_early() { return {api::to_json(api::ErrorInfo{"not yet", true}), 409}; }

}  // namespace

TEST_CASE("a change whose answer is lost is asked for at the next node with the same token") {
  const ApiServer first(in_turn({changes_reply(), leader_lost()}));
  const ApiServer second(in_turn({change_seven()}));
  cli::ChangeClient client(connection_to(first.address() + "," + second.address()));
  client.changes(1);
  CHECK(client.change(1, {.parallelism = 2}).id == 7);
  const std::string asked = second.requests().at(0).body;
  CHECK(asked == first.requests().at(1).body);
  CHECK(api::from_json<api::ChangeRequest>(asked).or_throw().token.has_value());
}

TEST_CASE("a change that comes too early is asked for again, and one that is refused is not") {
  const ApiServer node(in_turn({changes_reply(), too_early(), change_seven(), {api::to_json(api::ErrorInfo{"no"}), 409}}));
  cli::ChangeClient client(connection_to(node.address()));
  client.changes(1);
  CHECK(client.change(1, {.parallelism = 2}).id == 7);
  CHECK_THROWS_WITH_AS(client.change(1, {.parallelism = 3}), "no", Failure);
  CHECK(node.requests().size() == 4);
}

TEST_CASE("no request is made again before a node has answered, or after the client has given up") {
  const ApiServer node(in_turn({leader_lost(), changes_reply(), leader_lost(), too_early()}));
  cli::ChangeClient client(connection_to(node.address()));
  CHECK_THROWS_AS(client.changes(1), cli::NoAnswer);
  client.changes(1);
  client.give_up();
  CHECK_THROWS_WITH_AS(client.change(1, {.parallelism = 2, .token = "mine"}),
                       "the leader was lost; to make the change at most once, retry with the token mine", cli::NoAnswer);
  CHECK_THROWS_WITH_AS(client.change(1, {.parallelism = 2}), "not yet", cli::NotReady);
  CHECK(node.requests().size() == 4);
}

TEST_CASE("a withdrawal that is made again names the change that was under way at first") {
  const ApiServer node(in_turn({changes_reply({{.id = 8}, {.id = 7}, {.id = 6, .ended_ms = 1}}), leader_lost(), change_seven()}));
  cli::ChangeClient client(connection_to(node.address()));
  CHECK(client.withdraw(1, 0).id == 7);
  for (const std::size_t request : {1, 2}) CHECK(node.requests().at(request).body == R"({"change":7})");
}

TEST_CASE("the outcome of a change is awaited while the leader changes") {
  const ApiServer node(
      in_turn({change_seven(), leader_lost(), changes_reply(), changes_reply({{.id = 7, .status = "done", .ended_ms = 1}})}));
  cli::ChangeClient client(connection_to(node.address()));
  CHECK(client.outcome(1, client.change(1, {.parallelism = 2})).status == "done");
}

TEST_CASE("a bundle follows its change to another node") {
  const testing::TemporaryDirectory directory;
  std::ofstream(directory / "bundle") << "code";
  const ApiReply bundle{api::to_json(api::BundleInfo{"abc", "job", 4})};
  const ApiServer second(in_turn({{api::to_json(api::ErrorInfo{"no such bundle"}), 404}, bundle, change_seven()}));
  std::optional<ApiServer> first(std::in_place, in_turn({bundle}));
  cli::ChangeClient client(connection_to(first->address() + "," + second.address()));
  const std::string name = client.upload(directory / "bundle");
  first.reset();
  CHECK(client.change(1, {.bundle = name}).id == 7);
  CHECK(second.requests().at(1).body == "code");
}

TEST_CASE("a change goes on to the next node at once when one hangs up with it") {
  testing::LoopbackServer first;
  const ApiServer second(in_turn({change_seven()}));
  cli::ChangeClient client(connection_to("127.0.0.1:" + std::to_string(first.port()) + "," + second.address()), Duration(0));
  auto made = std::async(std::launch::async, [&] { return client.change(1, {.parallelism = 2}).id; });
  first.accept();
  first.receive_until("}");
  first.close();
  CHECK(made.get() == 7);
}
