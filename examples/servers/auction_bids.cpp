// Counts Nexmark's bids per auction and ten seconds: from a topic of Kafka to a table of PostgreSQL, to another topic, or both.
// deploy/demo --kafka runs it on real servers and kills it on the way.
//
//   build/bin/auction_bids --brokers localhost:9092 --generate 1000000       fills the topic
//   build/bin/auction_bids --brokers localhost:9092 --database 'host=localhost dbname=site' --state-dir state
//   build/bin/auction_bids --brokers localhost:9092 --in-euros euros --state-dir state     copies the bids, with their prices converted
#include <weir/kafka/kafka.hpp>
#include <weir/postgres/postgres.hpp>
#include <weir/weir.hpp>

#include "../nexmark/events.hpp"

/// The part of a bid that this job needs.
struct Bid {
  std::int64_t auction = 0;
  weir::EventTime date_time;
};
WEIR_RECORD(Bid, auction, date_time);

struct AuctionBids {
  std::int64_t auction = 0;
  weir::EventTime window_end;
  std::int64_t bids = 0;
};
WEIR_RECORD(AuctionBids, auction, window_end, bids);

/// Of every 50 events the last 46 are bids.
weir::Generate<nexmark::Bid> generated_bids(std::int64_t count, double per_second) {
  const auto event_of = [](std::int64_t bid) { return static_cast<std::uint64_t>(bid / 46 * 50 + 4 + bid % 46); };
  const nexmark::Generator site({.events = event_of(count)});
  return {.record = [=](std::int64_t bid) { return site.at(event_of(bid)).bid.value(); }, .count = count, .records_per_second = per_second};
}

nexmark::Bid in_euros(nexmark::Bid bid) {
  bid.price = bid.price * 908 / 1000;
  return bid;
}

WEIR_JOB(auction_bids) {
  const auto brokers = options.get("brokers", {.help = "Kafka brokers, as host:port"});
  const auto topic = options.get("topic", {.help = "topic with the bids", .fallback = "bids"});
  const auto generate = options.number("generate", {.help = "write this many bids to the topic instead", .fallback = "0"});
  const auto throttle = options.real("throttle", {.help = "generated bids per second; 0: no limit", .fallback = "0"});
  const auto end = options.flag("until-now", "stop after the bids that are in the topic now") ? weir::KafkaEnd::Now : weir::KafkaEnd::Never;
  const auto database = options.get("database", {.help = "database with the table auction_bids; password in PGPASSWORD", .fallback = ""});
  const auto results = options.get("results", {.help = "topic for the counts", .fallback = ""});
  const auto euros = options.get("in-euros", {.help = "copy the bids to this topic instead, with prices in euros", .fallback = ""});

  const auto bids_in = [&](const std::string& name) {
    return weir::KafkaTopic{.brokers = brokers, .topic = name, .key = "auction", .times = weir::TimeStyle::Milliseconds};
  };
  if (generate > 0)
    return pipeline.source("site", generated_bids(generate, throttle), {.parallelism = 1}).sink("bids", bids_in(topic), {.parallelism = 1});
  if (!euros.empty()) {
    const weir::Kafka<nexmark::Bid> bids{.brokers = brokers, .topic = topic, .end = end};
    return pipeline.source("bids", bids).map(in_euros).sink("euros", bids_in(euros));
  }

  const auto counts = pipeline.source("bids", weir::Kafka<Bid>{.brokers = brokers, .topic = topic, .end = end})
                          .event_time(&Bid::date_time, {.out_of_orderness = 4s})
                          .key_by(&Bid::auction)
                          .window(weir::tumbling(10s))
                          .aggregate("count", weir::count())
                          .map([](const auto& window) {
                            return AuctionBids{window.key, window.end, window.value};
                          });

  const auto password = weir::Secret::environment("PGPASSWORD");
  if (!database.empty()) counts.sink("table", weir::PostgresTable{.connection = database, .password = password, .table = "auction_bids"});
  if (!results.empty()) counts.sink("topic", weir::KafkaTopic{.brokers = brokers, .topic = results, .key = "auction"});
  if (database.empty() && results.empty()) counts.sink("nowhere", weir::Blackhole{});
}
