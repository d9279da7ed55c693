// Queries over windows of time: q5, q7, q8, q11, q12.
#include "../queries.hpp"
#include "../results.hpp"

namespace nexmark {
namespace {

using namespace std::chrono_literals;

/// The bids on an auction in a window.
struct BidCount {
  std::int64_t auction = 0;
  weir::EventTime window_start;
  std::int64_t bids = 0;
};
WEIR_RECORD(BidCount, auction, window_start, bids);

/// What matters of a person here.
struct Arrival {
  std::int64_t id = 0;
  weir::Text name;
};
WEIR_RECORD(Arrival, id, name);

constexpr auto itself = [](std::int64_t id) { return id; };

constexpr auto highest_bid = [](const Bid& bid) { return HighestBid{0, bid.auction, bid.bidder, bid.price, bid.date_time.ms}; };
HighestBid in_window(HighestBid bid, weir::EventTime window_start) {
  bid.window_start = window_start.ms;
  return bid;
}

BidderSession bidder_window(std::int64_t bidder, const weir::Window& window, std::int64_t bids) {
  return {bidder, bids, window.start.ms, window.end.ms};
}

}  // namespace

/// Which auctions have the most bids of the last ten seconds, every two? The counts of a window all
/// have its last instant as their time, so that they meet again in a window of two seconds.
void q5(const Site& site, const Output& output) {
  const auto bid_count = [](std::int64_t auction, const weir::Window& window, std::int64_t bids) {
    return BidCount{auction, window.start, bids};
  };
  output.append(site.bids(&Bid::auction)
                    .key_by(itself)
                    .window(weir::sliding(10s, 2s))
                    .aggregate("counts", weir::count(), bid_count)
                    .key_by(&BidCount::window_start)
                    .window(weir::tumbling(2s))
                    .highest("hottest", &BidCount::bids)
                    .map([](const auto& hottest) {
                      return HotItem{hottest.key.ms, hottest.value.auction, hottest.value.bids};
                    }));
}

/// The bids with the highest price of each ten seconds.
void q7(const Site& site, const Output& output) {
  output.append(site.bids(highest_bid).window_all(weir::tumbling(10s)).highest("highest", &HighestBid::price).map([](const auto& bid) {
    return in_window(bid.value, bid.start);
  }));
}

/// The same as the public benchmark's SQL has it: all bids are joined with the highest prices. One at the
/// end of a window, which is the first of the next, counts too.
void q7_join(const Site& site, const Output& output) {
  const auto bids = site.bids(highest_bid);
  const auto highest = bids.window_all(weir::tumbling(10s)).max("highest", &HighestBid::price);
  const auto price_of = [](const auto& window) { return window.value; };
  output.append(highest.key_by(price_of).interval_join(
      "highest bids", bids.key_by(&HighestBid::price), {.lower = -10s + 1ms, .upper = 1ms}, weir::JoinKind::Inner,
      [](const auto& window, const HighestBid& bid) { return in_window(bid, window.start); }));
}

/// Who signs up and sells something in the same ten seconds?
void q8(const Site& site, const Output& output) {
  const auto arrivals = site.persons([](const Person& person) { return Arrival{person.id, person.name}; });
  const auto both = [](const auto& group, auto&& out) {
    if (group.left.empty() || group.right.empty()) return;
    out({group.key, group.left.front().name, group.window.start.ms});
  };
  output.append(arrivals.key_by(&Arrival::id)
                    .co_group<NewSeller>("sellers", site.auctions(&Auction::seller).key_by(itself), weir::tumbling(10s), both));
}

/// How many bids does a bidder make in one go, without ten seconds of silence?
void q11(const Site& site, const Output& output) {
  output.append(site.bids(&Bid::bidder).key_by(itself).window(weir::session(10s)).aggregate("sessions", weir::count(), bidder_window));
}

/// How many bids does a bidder make in ten seconds of this machine's clock? The only query whose
/// result is another each time.
void q12(const Site& site, const Output& output) {
  output.append(
      site.bids(&Bid::bidder).key_by(itself).window(weir::tumbling_processing(10s)).aggregate("counts", weir::count(), bidder_window));
}

}  // namespace nexmark
