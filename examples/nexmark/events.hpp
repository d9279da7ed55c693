// The records and their generator are Weir's, since SQL's connector 'nexmark' makes the same ones.
#pragma once

#include <variant>

#include <weir/connectors/nexmark_generator.hpp>
#include <weir/record/variant.hpp>

namespace nexmark {

using namespace weir::nexmark_events;

/// One of the three, in 120 bytes. It reads the JSON of an Event, which has room for all of them.
struct SiteEvent : std::variant<std::monostate, Person, Auction, Bid> {
  SiteEvent() {}  // NOLINT(modernize-use-equals-default): the compiler's own clears all bytes, which is slow
};
WEIR_VARIANT(SiteEvent, person, auction, bid);

}  // namespace nexmark
