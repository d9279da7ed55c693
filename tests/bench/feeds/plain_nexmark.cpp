// Nexmark's q0, q2 and q5 from JSON lines as the README teaches, for peers.py: std::string, optional members, and a filter and a map that
// copies the bid. examples/nexmark has the same queries as one who counts nanoseconds writes them.
#include <weir/weir.hpp>

using namespace std::chrono_literals;

struct Person {
  std::int64_t id = 0;
  std::string name, email_address, credit_card, city, state;
  weir::EventTime date_time;
  std::string extra;
};
WEIR_RECORD(Person, id, name, email_address, credit_card, city, state, date_time, extra);

struct Auction {
  std::int64_t id = 0;
  std::string item_name, description;
  std::int64_t initial_bid = 0, reserve = 0;
  weir::EventTime date_time, expires;
  std::int64_t seller = 0, category = 0;
  std::string extra;
};
WEIR_RECORD(Auction, id, item_name, description, initial_bid, reserve, date_time, expires, seller, category, extra);

struct Bid {
  std::int64_t auction = 0, bidder = 0, price = 0;
  std::string channel, url;
  weir::EventTime date_time;
  std::string extra;
};
WEIR_RECORD(Bid, auction, bidder, price, channel, url, date_time, extra);

struct Event {
  std::int32_t event_type = 0;
  std::optional<Person> person;
  std::optional<Auction> auction;
  std::optional<Bid> bid;
};
WEIR_RECORD(Event, event_type, person, auction, bid);

struct PlainBid {
  std::int64_t auction = 0, bidder = 0, price = 0, date_time = 0;
  std::string extra;
};
WEIR_RECORD(PlainBid, auction, bidder, price, date_time, extra);

struct AuctionPrice {
  std::int64_t auction = 0, price = 0;
};
WEIR_RECORD(AuctionPrice, auction, price);

struct HotItem {
  std::int64_t window_start = 0, auction = 0, num = 0;
};
WEIR_RECORD(HotItem, window_start, auction, num);

WEIR_JOB(plain_nexmark) {
  const auto query = options.get("query", {.choices = {"q0", "q2", "q5"}});
  const auto output = options.get("output", {.help = "the file to write; without it, rows are dropped", .fallback = ""});
  const auto write = [&](const auto& rows) {
    if (output.empty()) rows.sink("result", weir::Blackhole{});
    else rows.sink("result", weir::CsvFile{.path = output});
  };

  const auto bids = pipeline.source("events", weir::JsonLines<Event>{.path = options.get("input")})
                        .filter([](const Event& event) { return event.bid.has_value(); })
                        .map([](const Event& event) { return *event.bid; })
                        .event_time(&Bid::date_time, {.out_of_orderness = 4s});
  if (query == "q0") {
    write(bids.map([](const Bid& bid) { return PlainBid{bid.auction, bid.bidder, bid.price, bid.date_time.ms, bid.extra}; }));
  } else if (query == "q2") {
    write(bids.filter([](const Bid& bid) { return bid.auction % 123 == 0; }).map([](const Bid& bid) {
      return AuctionPrice{bid.auction, bid.price};
    }));
  } else {
    write(bids.key_by(&Bid::auction)
              .window(weir::sliding(10s, 2s))
              .count("counts")
              .map([](const auto& count) { return HotItem{count.start.ms, count.key, count.value}; })
              .key_by(&HotItem::window_start)
              .window(weir::tumbling(2s))
              .highest("hottest", &HotItem::num)
              .map([](const auto& hottest) { return hottest.value; }));
  }
}
