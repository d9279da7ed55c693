#include <doctest/doctest.h>

#include <weir/dataflow/combiner.hpp>
#include <weir/dataflow/growing_files.hpp>
#include <weir/dataflow/routed_batch.hpp>

using namespace weir;

namespace {

/// Two senders and two receivers. It writes down what the first receiver gets.
struct CombinedPair {
  void send(std::uint32_t sender, int record) {
    auto batch = std::make_unique<Batch<int>>();
    batch->push(record, EventTime{record});
    auto routed = std::make_unique<RoutedBatch>();
    routed->records = std::move(batch);
    routed->targets = {0};
    combiner.on_element(sender, BatchPtr(std::move(routed)));
  }

  std::string run() {
    CHECK_FALSE(combiner.run(now_ns += 1'000'000'000));
    return std::exchange(received, {});
  }

  void receive(std::uint32_t receiver, const Element& element) {
    if (receiver != 0) return;
    if (const auto* batch = std::get_if<BatchPtr>(&element)) {
      for (const int record : batch_of<int>(**batch).records) received += std::to_string(record);
    } else if (const auto* watermark = std::get_if<Watermark>(&element)) {
      received += "w" + std::to_string(watermark->time.ms);
    } else {
      if (const auto* idle = std::get_if<Idle>(&element)) idle_listing = idle->listing;
      received += std::holds_alternative<Barrier>(element) ? "barrier" : "other";
    }
    received += ' ';
  }

  std::string received;
  Listing idle_listing;
  std::uint32_t credits = 0;
  std::int64_t now_ns = 0;
  Combiner combiner{{2, 2},
                    {},
                    {[this](std::uint32_t receiver, const Element& element) { receive(receiver, element); },
                     [this](std::uint32_t, const Grant& grant) { credits += grant.credits; }}};
};

}  // namespace

TEST_CASE("a receiver gets one batch and one watermark for a group of senders") {
  CombinedPair pair;
  for (const std::uint32_t sender : {0U, 1U}) {
    pair.combiner.on_element(sender, Watermark{EventTime{1}});
    pair.send(sender, 7);
    pair.combiner.on_element(sender, Watermark{EventTime{5 + sender}});
  }
  CHECK(pair.run() == "77 w5 ");
}

TEST_CASE("a barrier leaves a combiner without credit, and later records wait until the debt is repaid") {
  CombinedPair pair;
  for (const int record : {1, 2, 3, 4}) {
    pair.send(0, record);
    CHECK(pair.run().empty() == (record > 2));
  }
  CHECK(pair.combiner.blocking_receiver() == 0);
  pair.combiner.on_element(0, Barrier{1});
  pair.send(0, 5);
  CHECK(pair.run().empty());
  pair.combiner.on_element(1, Barrier{1});
  CHECK(pair.run() == "3 4 barrier ");
  pair.combiner.on_grant(0, {1, 4});
  CHECK(pair.run().empty());
  pair.combiner.on_grant(0, {2, 4});
  CHECK(pair.run() == "5 ");
}

TEST_CASE("checkpoints do not let a sender flood a receiver that grants nothing") {
  CombinedPair pair;
  pair.credits = CreditOptions().initial_window();
  for (CheckpointId checkpoint = 1; pair.credits > 0; ++checkpoint) {
    REQUIRE(checkpoint < 100);
    --pair.credits;
    pair.send(0, 1);
    for (const std::uint32_t sender : {0U, 1U}) pair.combiner.on_element(sender, Barrier{checkpoint});
    CHECK(pair.run() == "1 barrier ");
  }
}

TEST_CASE("a sender that wakes up behind its group holds the watermark again") {
  CombinedPair pair;
  pair.combiner.on_element(0, Watermark{EventTime{1000}});
  pair.combiner.on_element(1, Idle{});
  CHECK(pair.run() == "w1000 ");
  pair.combiner.on_element(1, Watermark{EventTime{160}});
  pair.send(1, 170);
  CHECK(pair.run() == "w160 170 ");
}

TEST_CASE("a group is idle only as of the listing of its sender whose files may have grown") {
  constexpr std::uint32_t kNames = 77;
  CombinedPair pair;
  pair.combiner.on_element(0, Idle{{kNames, {10}}});
  pair.combiner.on_element(1, Idle{{with_growing_files(kNames), {20}}});
  pair.run();
  CHECK(pair.idle_listing.covers({kNames, {15}}));
  CHECK_FALSE(pair.idle_listing.covers({kNames, {25}}));
}

TEST_CASE("an idle group whose oldest listing is never the newest follows the watermark one listing later") {
  constexpr std::uint32_t kNames = 77;
  InputGate gate(std::vector<InputChannel>(2), nullptr);
  gate.let_watermark_fall(1);
  EventTime reached = EventTime::min();
  const auto deliver = [&](std::uint32_t channel, Element element) {
    gate.enqueue(channel, std::move(element));
    const GateEvent event = gate.next([](std::uint32_t) { return true; });
    if (event.kind == GateEvent::Kind::Watermark) reached = event.time;
  };
  for (const std::int64_t time : {10, 20, 30}) {
    deliver(0, Watermark{EventTime{time}, 0, {kNames, {time}}});
    deliver(1, Idle{{with_growing_files(kNames), {time - 5}}});
  }
  CHECK(reached == EventTime{20});
}
