// Bids counted by auction in long sliding windows, as Nexmark's q5 does, with rows that tell how late the job is and whether it is right.
//
//   --rate auctions get one bid a second each, by the clock from --start (ms since 1970); windows of --seconds slide by one
//   {number, 0} for every --every'th bid from number --from on: it goes through the windows' tasks as a late record
//   {-end of a window in seconds, the sum of (auction + 1) * bids} for each window
#include <weir/weir.hpp>

namespace {

struct Bid {
  std::int64_t number = 0;
  std::int64_t auction = 0;
  weir::EventTime at;
};
WEIR_RECORD(Bid, number, auction, at);

struct Progress {
  std::int64_t number = 0;
  std::int64_t sum = 0;
};
WEIR_RECORD(Progress, number, sum);

}  // namespace

WEIR_JOB(hot_items) {
  const std::int64_t rate = options.number("rate");
  const std::int64_t every = options.number("every");
  const std::int64_t from = options.number("from");
  const weir::Duration size = 1s * options.number("seconds", {.fallback = "10"});
  const weir::SocketSink out{.host = options.get("host"), .port = static_cast<std::uint16_t>(options.number("port"))};
  weir::Generate<std::int64_t> numbers{.record = [](std::int64_t number) { return number; }, .splits = 12};
  numbers.records_per_second = static_cast<double>(rate);
  numbers.first_due = weir::ProcessingTime{options.number("start")};
  const auto bid = [=](std::int64_t number, auto&& bids) {
    bids({number, number % rate, {number * 1000 / rate}});
    if (number >= from && number % every == 0) bids({number, number % rate, weir::EventTime{0} - 2 * size});
  };
  const auto counts = pipeline.source("numbers", numbers)
                          .flat_map<Bid>(bid)
                          .event_time(&Bid::at, {.out_of_orderness = 0s})
                          .key_by(&Bid::auction)
                          .window(weir::sliding(size, 1s))
                          .count("bids");
  counts.late.map([](const Bid& late) { return Progress{late.number, 0}; }).sink("progress", out);
  counts.map([](const auto& count) {
          return Progress{-count.end.ms / 1000, (count.key + 1) * count.value};
        })
      .key_by(&Progress::number)
      .window(weir::tumbling(1s))
      .aggregate("sums", weir::sum(&Progress::sum))
      .map([](const auto& sum) {
        return Progress{sum.key, sum.value};
      })
      .sink("windows", out);
}
