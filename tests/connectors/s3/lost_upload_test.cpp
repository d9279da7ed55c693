// A server that answers as moto does for an upload that is gone. SeaweedFS names the reason, so this one is a mock on loopback.
#include <doctest/doctest.h>

#include <atomic>
#include <thread>

#include <httplib.h>

#include <weir/s3/server.hpp>

using namespace weir;

TEST_CASE("an upload is gone when a server fails without a reason and does not list it, and not otherwise") {
  std::atomic<bool> is_listed = true;
  httplib::Server server;
  const auto fail = [](const httplib::Request&, httplib::Response& response) { response.status = 500; };
  server.set_keep_alive_max_count(1);
  server.Put(".*", fail).Post(".*", fail).Get(".*", [&](const httplib::Request& request, httplib::Response& response) {
    const bool is_gone = !is_listed && request.get_param_value("uploadId") == "one";
    response.status = is_gone ? 404 : 200;
    response.body = is_gone ? "<Error><Code>NoSuchUpload</Code></Error>" : "<ListPartsResult/>";
  });
  const std::string endpoint = "http://127.0.0.1:" + std::to_string(server.bind_to_any_port("127.0.0.1"));
  const StopSignal never;
  const auto store = object_server(S3Server{.bucket = "parts", .endpoint = endpoint, .access_key = {}}).open(never);
  std::thread thread([&] { server.listen_after_bind(); });
  while (!server.is_running()) std::this_thread::yield();

  const ObjectUpload upload{"part.json", "one"};
  const auto add_unless_gone = [&] {
    try {
      store->add(upload, "row\n");
    } catch (const UploadGone&) {
      return;
    }
  };
  CHECK_THROWS_WITH_AS(add_unless_gone(), doctest::Contains("HTTP status 500"), Failure);
  is_listed = false;
  CHECK_THROWS_AS(store->add(upload, "row\n"), UploadGone);
  CHECK_THROWS_AS(store->complete(upload), UploadGone);
  server.stop();
  thread.join();
}
