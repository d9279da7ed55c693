// Decimals and fine timestamps in a pipeline: as what is summed, as keys, as event times, and in state that a later version reads.
#include <doctest/doctest.h>

#include <weir/operators/operators.hpp>
#include <weir/testing/harness.hpp>

using namespace weir;

namespace decimal_aggregates_test {

using Money = Decimal<6, 2>;

struct Ride {
  Decimal<3, 1> zone;
  Money fare;
  std::optional<Money> tip;
  Timestamp at;
};
WEIR_RECORD(Ride, zone, fare, tip, at);

template <class A>
auto over_rides(const A& aggregate, const std::vector<Ride>& first, const std::vector<Ride>& second) {
  auto one = aggregate.create();
  auto other = aggregate.create();
  for (const Ride& ride : first) aggregate.add(one, ride);
  for (const Ride& ride : second) aggregate.add(other, ride);
  aggregate.merge(one, other);
  return aggregate.result(one);
}

TEST_CASE("sums, means and extremes of decimals are exact decimals, and skip what is absent") {
  const std::vector<Ride> first{{1, Money("9999.99"), {}, {}}, {1, Money("0.10"), Money("0.20"), {}}};
  const std::vector<Ride> second{{1, Money("0.20"), Money("-0.05"), {}}};
  CHECK(to_text(over_rides(sum(&Ride::fare), first, second)) == "10000.29");
  CHECK(to_text(over_rides(mean(&Ride::fare), first, second)) == "3333.430000");
  CHECK(to_text(over_rides(min(&Ride::fare), first, second)) == "0.10");
  CHECK(to_text(*over_rides(max(&Ride::tip), first, second)) == "0.20");
  CHECK(to_text(*over_rides(sum(&Ride::tip), first, second)) == "0.15");
  CHECK(to_text(*over_rides(mean(&Ride::tip), first, second)) == "0.075000");
  CHECK(to_text(over_rides(sum([](const Ride& ride) { return ride.fare * ride.zone; }), first, second)) == "10000.290");
  CHECK_FALSE(over_rides(mean(&Ride::tip), {Ride{}}, {}).has_value());
  CHECK_THROWS_AS(over_rides(sum([](const Ride&) { return Decimal<38>("9e37"); }), first, {}), PermanentFailure);
}

TEST_CASE("a window by a fine timestamp sums the fares of a decimal key exactly, across a rescale") {
  Harness job;
  const auto rides = job.input<Ride>();
  const auto sums = job.output(rides.event_time(&Ride::at, {}).key_by(&Ride::zone).window(tumbling(1s)).sum("fares", &Ride::fare));
  const auto ride = [&](Timestamp at) { rides.push({Decimal<3, 1>("2.5"), Money("0.10"), {}, at}); };
  for (int i = 0; i < 30; ++i) ride(Timestamp() + i * 10ms);
  job.restore(job.snapshot(), 3);
  ride(Timestamp() + 1s - 1ns);
  ride(Timestamp() + 1s);
  job.end();
  std::string told;
  for (const auto& result : sums.take()) told.append(to_text(result.key)).append(" ").append(to_text(result.value)).append("; ");
  CHECK(told == "2.5 3.10; 2.5 0.10; ");
}

TEST_CASE("running sums go on when key and amount become wider decimals, and a narrower amount is refused") {
  using Narrow = std::pair<Decimal<3, 1>, Money>;
  using Wide = std::pair<Decimal<20, 3>, Decimal<20, 4>>;
  Harness before;
  const auto narrow = before.input<Narrow>();
  before.output(narrow.key_by(&Narrow::first).sum("total", &Narrow::second));
  for (int zone = 0; zone < 20; ++zone) narrow.push({zone, Money("1.25")});

  Harness after(3);
  const auto wide = after.input<Wide>();
  const auto totals = after.output(wide.key_by(&Wide::first).sum("total", &Wide::second));
  after.restore(before.snapshot());
  for (int zone = 0; zone < 20; ++zone) {
    wide.push({zone, Decimal<4, 4>("0.0001")});
    CHECK(to_text(totals.take().at(0).value) == "1.2501");
  }
  CHECK_THROWS_WITH_AS(before.restore(after.snapshot()), doctest::Contains("cannot be read as decimal("), Failure);
}

}  // namespace decimal_aggregates_test
