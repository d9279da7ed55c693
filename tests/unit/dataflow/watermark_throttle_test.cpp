#include <doctest/doctest.h>

#include <weir/dataflow/watermark_throttle.hpp>

using namespace weir;

namespace {

/// Records what the first two channels get. An element that is no watermark is an x.
struct ThrottledEdge {
  explicit ThrottledEdge(std::size_t parallelism)
      : throttle(parallelism, parallelism, [this](std::uint32_t channel, const Element& element) {
          const auto* watermark = std::get_if<Watermark>(&element);
          received.at(channel) += (watermark != nullptr ? std::to_string(watermark->time.ms) : "x") + ' ';
        }) {}

  void advance(std::int64_t first, std::int64_t last) {
    for (std::int64_t ms = first; ms <= last; ++ms) {
      for (const std::uint32_t channel : {0U, 1U}) throttle.send(channel, Watermark{EventTime{ms}});
    }
  }

  std::array<std::string, 2> received;
  WatermarkThrottle throttle;
};

}  // namespace

TEST_CASE("a narrow shuffle passes every watermark") {
  ThrottledEdge edge(3);
  edge.advance(1, 3);
  CHECK(edge.received[0] == "1 2 3 ");
}

TEST_CASE("a wide shuffle passes the watermarks that complete a window at once") {
  ThrottledEdge edge(16);
  edge.advance(-150, 199);
  CHECK(edge.received[0] == "-150 -101 -1 99 199 ");
  CHECK_FALSE(edge.throttle.flush_if_due(ProcessingTime{0}));
}

TEST_CASE("newer watermarks do not extend the timeout of a delayed one") {
  ThrottledEdge edge(16);
  edge.advance(1, 2);
  CHECK(edge.throttle.flush_if_due(ProcessingTime{1000}) == ProcessingTime{1100});
  edge.advance(3, 4);
  edge.throttle.send(1, Idle{});
  CHECK(edge.throttle.flush_if_due(ProcessingTime{1099}) == ProcessingTime{1100});
  CHECK(edge.received[0] == "1 ");
  CHECK_FALSE(edge.throttle.flush_if_due(ProcessingTime{1100}));
  CHECK(edge.received[0] == "1 4 ");
  CHECK(edge.received[1] == "1 4 x ");
}

TEST_CASE("no element overtakes a delayed watermark, and the next watermark follows it at once") {
  std::array<Element, 4> elements{BatchPtr(std::make_unique<Batch<int>>()), Barrier{}, Idle{}, Probe{}};
  for (Element& element : elements) {
    ThrottledEdge edge(16);
    edge.advance(1, 3);
    edge.throttle.send(0, std::move(element));
    edge.advance(4, 5);
    CHECK(edge.received[0] == "1 3 x 4 ");
    CHECK(edge.received[1] == "1 ");
  }
}

TEST_CASE("the end of time, a lower watermark and a new listing are not delayed and replace nothing") {
  for (const Watermark next : {Watermark{EventTime::max()}, Watermark{EventTime::min()}, Watermark{EventTime{4}, 0, {.fingerprint = 1}}}) {
    ThrottledEdge edge(16);
    edge.advance(1, 3);
    edge.throttle.send(0, next);
    CHECK(edge.received[0] == "1 3 " + std::to_string(next.time.ms) + ' ');
  }
}
