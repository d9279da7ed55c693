// Takes the ten minutes of the checkpoint timeout, but no processor time.
#include <future>

#include <doctest/doctest.h>

#include <weir/embedding/embedding.hpp>

using namespace weir;

TEST_CASE("a checkpoint that times out behind a slow call makes nothing durable") {
  const Inlet<int> inlet;
  std::promise<AsyncReply<int>> call;
  std::promise<std::string> warning;
  std::once_flag once;
  int result = 0;
  const auto build = [&](Pipeline& pipeline, const Options&) {
    pipeline.source("numbers", inlet)
        .async<int>("call", [&](int, const AsyncReply<int>& reply) { call.set_value(reply); }, {.timeout = 1h})
        .sink("result", Callback([&](int n) { result = n; }));
  };
  const auto keep_first = [&](const std::string& text) { std::call_once(once, [&] { warning.set_value(text); }); };
  const auto job = Admin::start("calls", build, {.on_warning = keep_first});
  std::jthread producer([&] { inlet.await_durable(inlet.push(1)); });
  CHECK(warning.get_future().get().ends_with("it timed out"));
  CHECK(inlet.durable() == 0);
  call.get_future().get()(7);
  producer.join();
  CHECK(result == 7);
}
