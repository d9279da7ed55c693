#include <map>
#include <numeric>

#include <doctest/doctest.h>

#include <weir/operators/async.hpp>
#include <weir/operators/lookup_join.hpp>
#include <weir/operators/map.hpp>
#include <weir/testing/plan_runner.hpp>

#include "support/script.hpp"

namespace key_order_test {

using namespace weir;
using namespace weir::testing;

struct Payment {
  int account = 0;
  int number = 0;
};
WEIR_RECORD(Payment, account, number);

constexpr int kAccounts = 7;
constexpr int kPerAccount = 12;

enum class Key : std::uint8_t { Routed, InField, Hidden };
enum class Step : std::uint8_t { Async, Lookup };

/// The first payments wait in the step, and in the channels before it.
class WaitingJob {
 public:
  WaitingJob(Key key, Step step) {
    for (int i = 0; i < kAccounts * kPerAccount; ++i)
      payments_->records.emplace_back(Payment{i % kAccounts, i / kAccounts}, EventTime::min());
    payments_->available = payments_->records.size() / 2;
    Stream<Payment> stream = script_source(pipeline_, "payments", payments_);
    if (key == Key::Hidden) stream = stream.key_by([](const Payment& payment) { return payment.account + 1; }).stream();
    else stream = stream.key_by(&Payment::account).stream();
    if (key != Key::Routed) stream = stream.map(std::identity());
    const auto call = [this](const Payment& payment, const AsyncReply<Payment>& reply) {
      if (answers_) reply(payment);
      else calls_.emplace_back(payment, reply);
    };
    const auto join = [](const Payment& payment, const Payment*) { return payment; };
    if (step == Step::Async) stream = Stream<Payment>(stream.graph(), stream.async<Payment>("step", call, {.capacity = 8}).node(), 0);
    else stream = stream.lookup_left("step", script_source(pipeline_, "table", table_), &Payment::account, &Payment::account, join);
    received_ = receive(stream, "out");
  }

  const JobGraph& graph() { return pipeline_.graph(); }

  void answer() {
    answers_ = true;
    for (const auto& [payment, reply] : std::exchange(calls_, {})) reply(payment);
  }

  void resume_and_check(const StoredJob& stored, const PlanOptions& options, std::uint64_t seed) {
    answer();
    payments_->open_all();
    table_->open_all();
    PlanRunner runner(graph(), options, seed, &stored);
    runner.run();
    REQUIRE(runner.finished());
    std::map<int, std::vector<int>> numbers;
    for (const Payment& payment : received_->records) numbers[payment.account].push_back(payment.number);
    std::vector<int> in_order(kPerAccount);
    std::iota(in_order.begin(), in_order.end(), 0);
    for (int account = 0; account < kAccounts; ++account) CHECK(numbers[account] == in_order);
  }

 private:
  Pipeline pipeline_{"payments"};
  std::shared_ptr<Script<Payment>> payments_ = std::make_shared<Script<Payment>>();
  std::shared_ptr<Script<Payment>> table_ = std::make_shared<Script<Payment>>();
  std::shared_ptr<Received<Payment>> received_;
  std::vector<std::pair<Payment, AsyncReply<Payment>>> calls_;
  bool answers_ = false;
};

TEST_CASE("records that wait for a call or a table keep the order of their key at a rescale") {
  for (std::uint32_t seed = 0; seed < 48; ++seed) {
    CAPTURE(seed);
    WaitingJob job(seed % 2 == 0 ? Key::Routed : Key::InField, seed / 2 % 2 == 0 ? Step::Async : Step::Lookup);
    PlanRunner before(job.graph(), {.parallelism = 1 + seed / 4 % 3}, seed);
    before.run();
    before.trigger();
    before.run();
    REQUIRE(before.checkpoint() != nullptr);
    job.resume_and_check(*before.checkpoint(), {.parallelism = 1 + seed / 12}, seed);
  }
}

TEST_CASE("waiting records follow keys that move while the parallelism stays") {
  WaitingJob job(Key::Routed, Step::Async);
  PlanRunner before(job.graph(), {.parallelism = 2}, 1);
  before.run();
  before.trigger();
  before.run();
  REQUIRE(before.checkpoint() != nullptr);
  job.resume_and_check(*before.checkpoint(), {.parallelism = 2, .cuts = {{"step", {1}}}}, 1);
}

TEST_CASE("a checkpoint waits for the calls of records whose key is unknown") {
  WaitingJob job(Key::Hidden, Step::Async);
  PlanRunner before(job.graph(), {.parallelism = 2}, 1);
  before.hold_clock({});
  before.run();
  before.trigger();
  before.advance(Duration(5000));
  REQUIRE(before.checkpoint_under_way());
  job.answer();
  before.run();
  REQUIRE(before.checkpoint() != nullptr);
  job.resume_and_check(*before.checkpoint(), {.parallelism = 3}, 1);
}

TEST_CASE("a checkpoint that has stored calls of unknown keys is not rescaled") {
  for (const std::uint32_t parallelism : {1U, 2U}) {
    WaitingJob job(Key::Hidden, Step::Async);
    PlanRunner before(job.graph(), {.parallelism = 2}, 1);
    before.hold_clock({});
    before.run();
    before.trigger();
    for (int second = 0; second < 600 && before.checkpoint_under_way(); ++second) before.advance(Duration(1000));
    REQUIRE(before.checkpoint() != nullptr);
    CHECK_THROWS_WITH_AS(restore_tasks(Plan::make(job.graph(), {.parallelism = 3}), *before.checkpoint()),
                         doctest::Contains("keep its parallelism of 2"), PermanentFailure);
    job.resume_and_check(*before.checkpoint(), {.parallelism = parallelism}, 1);
  }
}

TEST_CASE("the last barrier of a live change waits for the calls after a keyed operator") {
  WaitingJob job(Key::InField, Step::Async);
  PlanRunner runner(job.graph(), {.parallelism = 1}, 1);
  runner.hold_clock({});
  runner.run();
  Barrier barrier{1, 0, Barrier::Mode::Switching};
  barrier.afterwards = Barrier::Afterwards::Hold;
  const auto tasks = static_cast<std::uint32_t>(runner.plan().tasks.size());
  for (std::uint32_t task = 0; task < tasks; ++task) runner.task(task).on_trigger(barrier);
  runner.wake_all();
  runner.advance(Duration(1000));
  Task& last = runner.task(tasks - 1);
  CHECK(last.last_flushed() == 0);
  job.answer();
  runner.advance(Duration(1000));
  CHECK(last.last_flushed() == 1);
  // The barrier overtakes records only before the keyed operator, where they can follow their key.
  CHECK(last.records_written() == runner.task(1).metrics().records_out);
}

}  // namespace key_order_test
