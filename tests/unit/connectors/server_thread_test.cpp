#include <weir/connectors/server_thread.hpp>

#include <future>

#include <doctest/doctest.h>

using namespace weir;

namespace {

ServerWait unnamed_wait() { return {"test", nullptr}; }

}  // namespace

TEST_CASE("a server's thread starts over after a failure that may pass") {
  int tries = 0;
  std::promise<int> served;
  auto result = served.get_future();
  ServerThread thread(unnamed_wait());
  thread.start([&] {
    if (++tries < 3) throw Failure("the server is away");
    served.set_value(tries);
  });
  CHECK(result.get() == 3);
  CHECK_NOTHROW(thread.lock());
}

TEST_CASE("what ends a server's thread is thrown in the task, which can still reach what they share") {
  ServerThread thread(unnamed_wait());
  thread.start([] { throw PermanentFailure("the password is wrong"); });
  const auto await_failure = [&] {
    while (thread.lock()) std::this_thread::yield();
  };
  CHECK_THROWS_WITH_AS(await_failure(), "the password is wrong", PermanentFailure);
  const auto lock = thread.lock_despite_failure();
  CHECK_THROWS_AS(thread.throw_failure(), PermanentFailure);
}

TEST_CASE("a server's thread that takes a failure itself goes on") {
  std::promise<std::exception_ptr> taken;
  auto result = taken.get_future();
  ServerThread thread(unnamed_wait());
  thread.start([&] { taken.set_value(thread.keep_trying([] { throw PermanentFailure("no such table"); })); });
  CHECK(result.get() != nullptr);
  CHECK_NOTHROW(thread.lock());
}

TEST_CASE("a server's thread that is told to end finds its stop signal raised") {
  for (int round = 0; round < 200; ++round) {
    bool raised = false;
    {
      ServerThread thread(unnamed_wait());
      thread.start([&] {
        auto lock = thread.lock();
        raised = !thread.await(lock, [] { return false; }) && !thread.stop().sleep(Duration(0));
      });
    }
    REQUIRE(raised);
  }
}
