#include "site.hpp"

#include <algorithm>
#include <vector>

#include <weir/base/page_allocator.hpp>

namespace nexmark {
namespace {

using namespace std::chrono_literals;

/// The events of several generators in turn, so that their timelines run side by side.
class EventByNumber {
 public:
  explicit EventByNumber(const GeneratorOptions& options) {
    for (std::uint64_t part = 0; part < options.parts(); ++part) parts_.emplace_back(options, part);
  }

  Event operator()(std::int64_t n) const {
    const auto number = static_cast<std::uint64_t>(n);
    if (parts_.size() == 1) return parts_.front().at(number);  // without dividing
    const std::uint64_t common = parts_.front().size();  // the last part may have more
    if (number < common * parts_.size())
      return parts_[number % parts_.size()].at(number / parts_.size());
    return parts_.back().at(number - common * (parts_.size() - 1));
  }

 private:
  std::vector<Generator> parts_;
};

weir::Generate<Event> generated(const Events& events, std::uint32_t splits) {
  return {.record = EventByNumber(events.generator),
          .count = static_cast<std::int64_t>(events.generator.events),
          .records_per_second = events.per_second,
          .splits = splits};
}

/// A collection's splits are consecutive, while time must move on evenly in all of them: so the events are dealt out to them.
weir::Collection<Event> prepared(const GeneratorOptions& options) {
  const EventByNumber event(options);
  const std::uint64_t rounds = options.events / kSplits;
  std::uint64_t last_round = rounds * kSplits;
  std::vector<Event> events;
  events.reserve(options.events);
  weir::prefer_huge_pages(events.data(), options.events * sizeof(Event));
  for (std::uint64_t split = 0; split < kSplits; ++split) {
    for (std::uint64_t round = 0; round < rounds; ++round) events.push_back(event(static_cast<std::int64_t>(round * kSplits + split)));
    if (events.size() < options.events * (split + 1) / kSplits) events.push_back(event(static_cast<std::int64_t>(last_round++)));
  }
  return weir::collection(std::move(events), kSplits);
}

/// A lambda is inlined into the operator's loop, unlike a pointer to the member function.
constexpr auto time_of = [](const Event& event) { return event.date_time(); };

std::array<weir::Stream<Event>, 3> kinds(const weir::Stream<Event>& events) {
  return events.split([](const Event& event) { return event.event_type == EventType::Bid; },
                      [](const Event& event) { return event.event_type == EventType::Auction; });
}

}  // namespace

weir::Stream<Event> Events::read(weir::Pipeline& pipeline) const {
  if (!files.empty()) return pipeline.source("events", weir::JsonLines<Event>{.path = files});
  check(generator).or_throw();
  if (in_memory) return pipeline.source("events", prepared(generator));
  return pipeline.source("events", generated(*this, kSplits));
}

weir::Stream<Event> Events::read_in_order(weir::Pipeline& pipeline) const {
  check(generator).or_throw();
  return pipeline.source("events", generated(*this, 1), {.parallelism = 1});
}

weir::Duration Events::out_of_orderness() const {
  const std::uint64_t step_us =
      (1'000'000 + generator.rate / 2) / generator.rate * generator.generators;
  return std::max<weir::Duration>(4s, weir::Duration(generator.out_of_order * step_us / 1000));
}

Site::Site(weir::Pipeline& pipeline, const Events& events)
    : pipeline_(pipeline), kinds_(kinds(events.read(pipeline).event_time(time_of, {.out_of_orderness = events.out_of_orderness()}))) {}

}  // namespace nexmark
