// What most queries need of a bid.
#pragma once

#include "events.hpp"
#include "results.hpp"

namespace nexmark {

inline constexpr auto plain = [](const Bid& bid) { return PlainBid{bid.auction, bid.bidder, bid.price, bid.date_time.ms, bid.extra}; };

}  // namespace nexmark
