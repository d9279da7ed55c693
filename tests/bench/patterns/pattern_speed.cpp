// Weir's side of patterns.py; PatternSpeed.java has the same records and patterns.
#include <weir/operators/find_pattern.hpp>
#include <weir/weir.hpp>

namespace {

struct Reading {
  std::int64_t key = 0;
  std::int64_t value = 0;
  weir::EventTime at;
};
WEIR_RECORD(Reading, key, value, at);

using Readings = weir::Pattern<Reading>;
using Match = weir::Match<Reading>;

Reading reading_of(std::int64_t n) {
  std::uint64_t draw = static_cast<std::uint64_t>(n) * 0x9e3779b97f4a7c15;
  draw = (draw ^ draw >> 32) * 0x9e3779b97f4a7c15;
  return {static_cast<std::int64_t>((draw >> 44) % 1000), static_cast<std::int64_t>((draw >> 24 & 0xfffff) % 100), {n + 1}};
}

Readings pattern_called(const std::string& name) {
  const auto low = [](const Reading& reading) { return reading.value < 10; };
  const auto high = [](const Reading& reading) { return reading.value >= 90; };
  const auto middle = [](const Reading& reading) { return reading.value / 10 == 5; };
  const auto rises = [](const Reading& reading, const Match& match) {
    return reading.value > match.last(match.count("b") == 0 ? "a" : "b").value;
  };
  const Readings first = Readings::begin("a").where(low);
  if (name == "pair") return first.followed_by("z").where(high);
  if (name == "absence") return first.not_followed_by("b").where(middle).followed_by_any("z").where(high);
  if (name == "rise") return first.followed_by("b").where(rises).times_or_more(2).followed_by("z").where(high).skip_past_last();
  throw weir::Failure("option --pattern must be pair, absence or rise");
}

}  // namespace

WEIR_JOB(pattern_speed) {
  const auto events = options.number("events", {.help = "records to generate", .fallback = "1000000"});
  const auto name = options.get("pattern", {.help = "pair, absence or rise", .fallback = "pair"});
  const auto readings = pipeline.source("readings", weir::Generate<Reading>{.record = reading_of, .count = events})
                            .event_time(&Reading::at, {.out_of_orderness = std::chrono::milliseconds(0)});
  weir::find_pattern(readings.key_by(&Reading::key), "find", pattern_called(name).within(std::chrono::seconds(10)),
                     [](const Match& match) { return match.last("z").value; })
      .key_by([](std::int64_t) { return 0; })
      .count("matches")
      .key_by([](const auto& counted) { return counted.key; })
      .materialize("total")
      .sink("console", weir::Console{}, {.parallelism = 1});
}
