// What happens on Nexmark's auction site: people sign up, auctions open, bids arrive. The three
// kinds share one stream, in the order in which they happen, as in a log of the site; queries take
// the kinds they need out of it.
//
// An Event moves no more than the record that it holds: the other two are flags. 46 of 50 are bids. As JSON it has the form of the
// public benchmark's Kafka topic, which other engines read too: {"event_type":2,"person":null,"auction":null,"bid":{…}}
#pragma once

#include <compare>
#include <cstdint>
#include <optional>

#include <weir/base/time.hpp>
#include <weir/record/record.hpp>

namespace weir::nexmark_events {

struct Person {
  std::int64_t id = 0;
  Text name;
  Text email_address;
  Text credit_card;
  Text city;
  Text state;
  EventTime date_time;
  Text extra;

  friend auto operator<=>(const Person&, const Person&) = default;
};
WEIR_RECORD(Person, id, name, email_address, credit_card, city, state, date_time, extra);

struct Auction {
  std::int64_t id = 0;
  Text item_name;
  Text description;
  std::int64_t initial_bid = 0;  // cents
  std::int64_t reserve = 0;      // cents
  EventTime date_time;
  EventTime expires;
  std::int64_t seller = 0;  // a Person's id
  std::int64_t category = 0;
  Text extra;

  friend auto operator<=>(const Auction&, const Auction&) = default;
};
WEIR_RECORD(Auction, id, item_name, description, initial_bid, reserve, date_time, expires, seller,
            category, extra);

struct Bid {
  std::int64_t auction = 0;  // an Auction's id
  std::int64_t bidder = 0;   // a Person's id
  std::int64_t price = 0;    // cents
  Text channel;
  Text url;
  EventTime date_time;
  Text extra;

  friend auto operator<=>(const Bid&, const Bid&) = default;
};
WEIR_RECORD(Bid, auction, bidder, price, channel, url, date_time, extra);

enum class EventType : std::int32_t { Person, Auction, Bid };

/// Exactly one of the three, as its type says.
struct Event {
  EventType event_type = EventType::Person;
  std::optional<Bid> bid;
  std::optional<Auction> auction;
  std::optional<Person> person;

  Event() {}  // NOLINT(modernize-use-equals-default): the compiler's own clears all of the 328 bytes, which is slow

  EventTime date_time() const {
    if (bid) return bid->date_time;
    if (auction) return auction->date_time;
    return person ? person->date_time : EventTime::min();
  }

  friend auto operator<=>(const Event&, const Event&) = default;
};
WEIR_RECORD(Event, event_type, person, auction, bid);

}  // namespace weir::nexmark_events
