// The auction site as its queries see it: what is bid, what is sold, who signs up. The three streams
// are read from one source and have event times.
//
// A query says what it needs of a record: site.bids(plain), site.auctions(&Auction::seller). Events are large and
// most of their texts are needed by few; so what is not asked for is never copied. A lambda is inlined into the loop over a batch, unlike
// a pointer to a function.
//
// One sequence of generated events is dealt out to kSplits splits, whatever the parallelism: results and
// stored positions do not depend on how many tasks read them.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <string>
#include <variant>

#include <weir/weir.hpp>

#include "events.hpp"

namespace nexmark {

/// Divisible by the numbers of tasks that are likely, so that each reads as many.
constexpr std::uint32_t kSplits = 24;

/// Where events come from: the generator, at once or when they are due, or files.
struct Events {
  GeneratorOptions generator;
  double per_second = 0;   // of real time; 0: as fast as it can
  bool in_memory = false;  // all are made before the job begins
  std::string files;       // to read instead, as JSON lines; a path or a pattern

  /// Throws Failure when the generator's options are wrong.
  weir::Stream<SiteEvent> read(weir::Pipeline& pipeline) const;
  /// One after the other, as they arrive.
  weir::Stream<Event> read_in_order(weir::Pipeline& pipeline) const;

  /// By how much an event can be earlier than one before it, four seconds at least.
  weir::Duration out_of_orderness() const;
};

class Site {
 public:
  Site(weir::Pipeline& pipeline, const Events& events);

  weir::Pipeline& pipeline() const { return pipeline_; }

  template <class F>
  auto bids(F part) const {
    return parts<Bid>(kinds_[0], "bids", part);
  }
  template <class F>
  auto auctions(F part) const {
    return parts<Auction>(kinds_[1], "auctions", part);
  }
  template <class F>
  auto persons(F part) const {
    return parts<Person>(kinds_[2], "persons", part);
  }

 private:
  template <class Record, class F>
  static auto parts(const weir::Stream<SiteEvent>& events, const char* name, F part) {
    return events.map([=](const SiteEvent& event) { return std::invoke(part, std::get<Record>(event)); }, {.name = name});
  }

  weir::Pipeline& pipeline_;
  std::array<weir::Stream<SiteEvent>, 3> kinds_;
};

}  // namespace nexmark
