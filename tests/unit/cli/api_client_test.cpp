// The command line's side of a conversation with a node that the test plays.
#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>
#include <future>
#include <string>

#include <weir/cli/api_client.hpp>

#include "support/loopback_server.hpp"
#include "support/temporary_directory.hpp"

using namespace weir;
using weir::testing::LoopbackServer;
using weir::testing::TemporaryDirectory;

TEST_CASE("a node that refuses a bundle while that is still being sent is understood") {
  constexpr std::uintmax_t kMoreThanSocketsHold = 64 << 20;
  const std::string refusal =
      "HTTP/1.1 401 Refused\r\nConnection: close\r\nContent-Type: application/json\r\nContent-Length: 14\r\n\r\n{\"error\":\"no\"}";
  const TemporaryDirectory directory;
  std::ofstream(directory / "bundle") << "";
  std::filesystem::resize_file(directory / "bundle", kMoreThanSocketsHold);
  LoopbackServer node;
  const std::string address = "127.0.0.1:" + std::to_string(node.port());
  auto sent = std::async(std::launch::async, [&] {
    cli::ApiClient client({.node = address, .token_file = {}, .ca = {}});
    return client.post_file("/bundles", directory / "bundle");
  });
  node.accept();
  CHECK(node.receive(4) == "POST");
  node.send(refusal);
  node.end_sending();
  node.close();  // with most of the bundle not read
  node.accept();
  node.receive_until("\r\n\r\n");
  node.send(refusal);
  node.close();
  const std::string message = "node " + address + " requires a token; pass the cluster's token with --token-file or WEIR_TOKEN";
  CHECK_THROWS_WITH_AS(sent.get(), message.c_str(), Failure);
}
