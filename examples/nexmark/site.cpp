#include "site.hpp"

#include <algorithm>
#include <vector>

#include <weir/base/page_allocator.hpp>

namespace nexmark {
namespace {

using namespace std::chrono_literals;

void draw(Event& event, const Generator& generator, std::uint64_t position) { event = generator.at(position); }
void draw(SiteEvent& event, const Generator& generator, std::uint64_t position) {
  switch (generator.type_at(position)) {
    case EventType::Person: return generator.draw(event.emplace<Person>(), position, {});
    case EventType::Auction: return generator.draw(event.emplace<Auction>(), position, {});
    case EventType::Bid: return generator.draw(event.emplace<Bid>(), position, {});
  }
}

/// The events of several generators in turn, so that their timelines run side by side.
template <class E>
class EventByNumber {
 public:
  explicit EventByNumber(const GeneratorOptions& options) {
    for (std::uint64_t part = 0; part < options.parts(); ++part) parts_.emplace_back(options, part);
  }

  E operator()(std::int64_t n) const {
    const auto number = static_cast<std::uint64_t>(n);
    const std::uint64_t common = parts_.front().size();  // the last part may have more
    E event;
    if (parts_.size() == 1) draw(event, parts_.front(), number);  // without dividing
    else if (number < common * parts_.size()) draw(event, parts_[number % parts_.size()], number / parts_.size());
    else draw(event, parts_.back(), number - common * (parts_.size() - 1));
    return event;
  }

 private:
  std::vector<Generator> parts_;
};

template <class E>
weir::Generate<E> generated(const Events& events, std::uint32_t splits) {
  return {.record = EventByNumber<E>(events.generator),
          .count = static_cast<std::int64_t>(events.generator.events),
          .records_per_second = events.per_second,
          .splits = splits};
}

/// A collection's splits are consecutive, while time must move on evenly in all of them: so the events are dealt out to them.
weir::Collection<SiteEvent> prepared(const GeneratorOptions& options) {
  const EventByNumber<SiteEvent> event(options);
  const std::uint64_t rounds = options.events / kSplits;
  std::uint64_t last_round = rounds * kSplits;
  std::vector<SiteEvent> events;
  events.reserve(options.events);
  weir::prefer_huge_pages(events.data(), options.events * sizeof(SiteEvent));
  for (std::uint64_t split = 0; split < kSplits; ++split) {
    for (std::uint64_t round = 0; round < rounds; ++round) events.push_back(event(static_cast<std::int64_t>(round * kSplits + split)));
    if (events.size() < options.events * (split + 1) / kSplits) events.push_back(event(static_cast<std::int64_t>(last_round++)));
  }
  return weir::collection(std::move(events), kSplits);
}

constexpr auto time_of = [](const SiteEvent& event) {
  if (const auto* bid = std::get_if<Bid>(&event)) return bid->date_time;
  if (const auto* auction = std::get_if<Auction>(&event)) return auction->date_time;
  if (const auto* person = std::get_if<Person>(&event)) return person->date_time;
  throw weir::Failure("an event has no person, auction or bid");
};

std::array<weir::Stream<SiteEvent>, 3> kinds(const weir::Stream<SiteEvent>& events) {
  return events.split([](const SiteEvent& event) { return std::holds_alternative<Bid>(event); },
                      [](const SiteEvent& event) { return std::holds_alternative<Auction>(event); });
}

}  // namespace

weir::Stream<SiteEvent> Events::read(weir::Pipeline& pipeline) const {
  if (!files.empty()) return pipeline.source("events", weir::JsonLines<SiteEvent>{.path = files});
  check(generator).or_throw();
  if (in_memory) return pipeline.source("events", prepared(generator));
  return pipeline.source("events", generated<SiteEvent>(*this, kSplits));
}

weir::Stream<Event> Events::read_in_order(weir::Pipeline& pipeline) const {
  check(generator).or_throw();
  return pipeline.source("events", generated<Event>(*this, 1), {.parallelism = 1});
}

weir::Duration Events::out_of_orderness() const {
  const std::uint64_t step_us =
      (1'000'000 + generator.rate / 2) / generator.rate * generator.generators;
  return std::max<weir::Duration>(4s, weir::Duration(generator.out_of_order * step_us / 1000));
}

Site::Site(weir::Pipeline& pipeline, const Events& events)
    : pipeline_(pipeline), kinds_(kinds(events.read(pipeline).event_time(time_of, {.out_of_orderness = events.out_of_orderness()}))) {}

}  // namespace nexmark
