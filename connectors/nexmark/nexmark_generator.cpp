#include <weir/connectors/nexmark_generator.hpp>

#include <algorithm>
#include <array>
#include <cmath>
#include <concepts>
#include <numbers>
#include <string>
#include <string_view>

#include <weir/base/check.hpp>
#include <weir/connectors/nexmark_texts.hpp>

namespace weir::nexmark_events {
namespace {

using namespace std::string_view_literals;

// Of every 50 events.
constexpr std::uint64_t events_per_round = 50;
constexpr std::uint64_t persons_per_round = 1;
constexpr std::uint64_t auctions_per_round = 3;

constexpr std::uint64_t shuffle_step = 953;  // a prime: visits every place of a group

constexpr std::int64_t first_person_id = 1000;
constexpr std::int64_t first_auction_id = 1000;
constexpr std::int64_t first_category = 10;
constexpr std::int32_t categories = 5;

// Bids and sales go mostly to a few: of so many, one is drawn from all that are active.
constexpr std::int32_t hot_seller_ratio = 4;
constexpr std::int32_t hot_auction_ratio = 2;
constexpr std::int32_t hot_bidder_ratio = 4;
constexpr std::int64_t hot_group = 100;  // ids that share one hot id
constexpr std::int64_t active_persons = 1000;
constexpr std::int64_t auctions_in_flight = 100;
constexpr std::int64_t lead = 10;  // ids that may be drawn before they exist

// Average bytes of a record.
constexpr std::size_t person_bytes = 200;
constexpr std::size_t auction_bytes = 500;
constexpr std::size_t bid_bytes = 100;

constexpr std::array first_names = {"Peter"sv, "Paul"sv,   "Luke"sv,  "John"sv,
                                    "Saul"sv,  "Vicky"sv,  "Kate"sv,  "Julie"sv,
                                    "Sarah"sv, "Deiter"sv, "Walter"sv};
constexpr std::array last_names = {"Shultz"sv, "Abrams"sv, "Spencer"sv, "White"sv, "Bartels"sv,
                                   "Walton"sv, "Smith"sv,  "Jones"sv,   "Noris"sv};
constexpr std::array cities = {"Phoenix"sv,  "Los Angeles"sv, "San Francisco"sv, "Boise"sv,
                               "Portland"sv, "Bend"sv,        "Redmond"sv,       "Seattle"sv,
                               "Kent"sv,     "Cheyenne"sv};
constexpr std::array us_states = {"AZ"sv, "CA"sv, "ID"sv, "OR"sv, "WA"sv, "WY"sv};

template <std::size_t N>
std::string_view one_of(JavaRandom& random, const std::array<std::string_view, N>& choices) {
  return choices[static_cast<std::size_t>(random.next_int(static_cast<std::int32_t>(N)))];
}

/// The newest person and auction (counted from 0) when the event happens.
std::int64_t last_person(std::uint64_t event_id) {
  const std::uint64_t place = std::min(event_id % events_per_round, persons_per_round - 1);
  return static_cast<std::int64_t>(event_id / events_per_round * persons_per_round + place);
}
std::int64_t last_auction(std::uint64_t event_id) {
  const std::uint64_t place = event_id % events_per_round;
  const auto before = static_cast<std::int64_t>(event_id / events_per_round * auctions_per_round);
  if (place < persons_per_round) return before - 1;
  const std::uint64_t opened = std::min(place - persons_per_round, auctions_per_round - 1);
  return before + static_cast<std::int64_t>(opened);
}

/// One of two numbers, without a branch: a processor is slow where nobody can guess which.
template <std::integral T>
T either(bool first, T a, T b) {
  return b ^ ((a ^ b) & -static_cast<T>(first));
}

std::int64_t some_person(JavaRandom& random, std::uint64_t event_id, bool wanted) {
  const std::int64_t known = last_person(event_id) + 1;
  const std::int64_t active = std::min(known, active_persons);
  return known - active + random.next_int_if(wanted, static_cast<std::int32_t>(active + lead));
}
std::int64_t some_auction(JavaRandom& random, std::uint64_t event_id, bool wanted) {
  const std::int64_t newest = last_auction(event_id);
  const std::int64_t oldest = std::max(newest - auctions_in_flight, std::int64_t{0});
  return oldest + random.next_int_if(wanted, static_cast<std::int32_t>(newest - oldest + 1 + lead));
}

std::int64_t seller_of(JavaRandom& random, std::uint64_t event_id) {
  const bool is_hot = random.next_int(hot_seller_ratio) > 0;
  const std::int64_t other = some_person(random, event_id, !is_hot);
  return first_person_id + either(is_hot, last_person(event_id) / hot_group * hot_group, other);
}
std::int64_t bidder_of(JavaRandom& random, std::uint64_t event_id) {
  const bool is_hot = random.next_int(hot_bidder_ratio) > 0;
  const std::int64_t other = some_person(random, event_id, !is_hot);
  return first_person_id + either(is_hot, last_person(event_id) / hot_group * hot_group + 1, other);
}
std::int64_t auction_of(JavaRandom& random, std::uint64_t event_id) {
  const bool is_hot = random.next_int(hot_auction_ratio) > 0;
  const std::int64_t other = some_auction(random, event_id, !is_hot);
  return first_auction_id + either(is_hot, last_auction(event_id) / hot_group * hot_group, other);
}
std::size_t channel_of(JavaRandom& random) {
  const bool is_known = random.next_int(2) == 0;
  const std::int32_t known = random.next_int_if(is_known, known_channels);
  const std::int32_t numbered = random.next_int_if(!is_known, numbered_channels);
  return static_cast<std::size_t>(either(is_known, known, known_channels + numbered));
}

// The scale of prices in equal steps, and the cents at the middle of each.
constexpr std::size_t price_steps = 256;
constexpr auto middle_prices = [] {
  std::array<double, price_steps> prices{};
  long double price = 100 * 1.02735076817930252750L;  // ten to the power of 3/256
  for (double& middle : prices) {
    middle = static_cast<double>(price);
    price *= 1.05544960087860300270L;  // 6/256
  }
  return prices;
}();

/// Cents: between 1 and a million dollars, even on a logarithmic scale from 0 to 1.
std::int64_t price_at(double place) {
  constexpr double error = 1e-6;  // more than the series is off by; pow() takes ten times as long
  const double steps = place * price_steps;
  const auto step = static_cast<std::int32_t>(steps);
  const double x = (steps - step - 0.5) * (6 * std::numbers::ln10 / price_steps);
  const double x2 = x * x;
  const double power = 1 + x + x2 * (1.0 / 2 + x * (1.0 / 6)) + x2 * x2 * (1.0 / 24 + x * (1.0 / 120) + x2 * (1.0 / 720));
  const double cents = middle_prices[static_cast<std::size_t>(step)] * power + 0.5;
  const auto rounded = static_cast<std::int64_t>(cents);
  const double rest = cents - static_cast<double>(rounded);
  if (rest > error && rest < 1 - error) [[likely]]
    return rounded;
  return static_cast<std::int64_t>(std::pow(10.0, place * 6.0) * 100.0 + 0.5);
}

Text words(JavaRandom& random, std::int32_t max) {
  TextBuffer text;
  text.append_words(random, max);
  return text.text();
}

Text email_address(JavaRandom& random) {
  TextBuffer text;
  text.append_words(random, 7);
  text.append("@");
  text.append_words(random, 5);
  text.append(".com");
  return text.text();
}

Text credit_card(JavaRandom& random) {
  std::string card = "0000 0000 0000 0000";
  for (std::size_t group = 0; group < 4; ++group) {
    std::int32_t number = random.next_int(10'000);
    for (std::size_t digit = 4; digit-- > 0; number /= 10) {
      card[group * 5 + digit] = static_cast<char>('0' + number % 10);
    }
  }
  return card;
}

/// What pads a record to its average size, give or take a fifth of what is missing.
std::size_t padding_bytes(JavaRandom& random, std::size_t current_bytes, std::size_t average_bytes) {
  if (current_bytes >= average_bytes) return 0;
  const std::size_t missing = average_bytes - current_bytes;
  const std::size_t delta = (missing * 2 + 5) / 10;  // a fifth, rounded
  if (delta == 0) return missing;
  return missing - delta + static_cast<std::size_t>(random.next_int(static_cast<std::int32_t>(2 * delta)));
}

Text noise(JavaRandom& random, std::size_t length) {
  TextBuffer text;
  text.append_noise(random, length);
  return text.text();
}

}  // namespace

Result<void> check(const GeneratorOptions& options) {
  const auto need_one = [](std::string_view what) { return Error{"the number of " + std::string(what) + " must be at least 1, not 0"}; };
  if (options.rate == 0) return need_one("events per second");
  if (options.out_of_order == 0) return need_one("events per out-of-order group");
  if (options.generators == 0) return need_one("generators");
  if (options.stripes == 0) return need_one("stripes");
  if (options.out_of_order % shuffle_step == 0) {
    return Error{"an out-of-order group must not be a multiple of 953 events, but is " + std::to_string(options.out_of_order)};
  }
  return {};
}

Generator::Generator(const GeneratorOptions& options, std::uint64_t part)
    : base_(options.base), group_(options.out_of_order), stride_(options.stripes), channels_(channels().data()) {
  WEIR_CHECK(check(options).ok(),
             "generator options must be checked first:", check(options).error().message);
  WEIR_CHECK(part < options.parts(), "there is no such part: part, parts", part, options.parts());

  const std::uint64_t generator = part / options.stripes;
  const std::uint64_t stripe = part % options.stripes;
  const std::uint64_t range = options.events / options.generators / group_ * group_;
  const std::uint64_t begin = generator * range;
  const std::uint64_t end = generator + 1 == options.generators ? options.events : begin + range;

  // Whole microseconds, as Beam has them, unless that would stop the clock.
  const std::uint64_t delay_us = (1'000'000 + options.rate / 2) / options.rate;
  delay_ns_ = (delay_us > 0 ? delay_us * 1000 : std::max<std::uint64_t>(1'000'000'000 / options.rate, 1)) * options.generators;
  first_id_ = options.first_event_id + begin;
  first_number_ = options.first_event_number + stripe;
  size_ = end - begin > stripe ? (end - begin - stripe + stride_ - 1) / stride_ : 0;
}

std::uint64_t Generator::number_at(std::uint64_t position) const {
  return first_number_ + position * stride_;
}

EventTime Generator::time_of(std::uint64_t number) const { return {base_.ms + static_cast<std::int64_t>(number * delay_ns_ / 1'000'000)}; }

EventTime Generator::watermark() const { return time_of(number_at(position_) / group_ * group_); }

std::uint64_t Generator::shuffled_number_at(std::uint64_t position) const {
  const std::uint64_t number = number_at(position);
  return group_ > 1 ? number / group_ * group_ + number * shuffle_step % group_ : number;
}

EventType Generator::type_at(std::uint64_t position) const {
  const std::uint64_t place = (first_id_ + shuffled_number_at(position)) % events_per_round;
  if (place < persons_per_round) return EventType::Person;
  return place < persons_per_round + auctions_per_round ? EventType::Auction : EventType::Bid;
}

[[gnu::flatten]] Event Generator::at(std::uint64_t position) const {
  Event event;
  event.event_type = type_at(position);
  if (event.event_type == EventType::Person) draw(event.person.emplace(), position, {});
  else if (event.event_type == EventType::Auction) draw(event.auction.emplace(), position, {});
  else draw(event.bid.emplace(), position, {});
  return event;
}

void Generator::draw(Person& person, std::uint64_t position, const WantedFields& wanted) const {
  const std::uint64_t number = shuffled_number_at(position);
  const std::uint64_t event_id = first_id_ + number;
  JavaRandom random(static_cast<std::int64_t>(event_id));
  person.date_time = time_of(number);
  person.id = last_person(event_id) + first_person_id;
  if (!wanted.person_texts && !wanted.person_extra) return;
  TextBuffer name;
  name.append(one_of(random, first_names));
  name.append(" ");
  name.append(one_of(random, last_names));
  person.name = name.text();
  person.email_address = email_address(random);
  person.credit_card = credit_card(random);
  person.city = one_of(random, cities);
  person.state = one_of(random, us_states);
  if (!wanted.person_extra) return;
  const std::size_t current_bytes = 8 + person.name.size() + person.email_address.size() +
                                    person.credit_card.size() + person.city.size() +
                                    person.state.size();
  person.extra = noise(random, padding_bytes(random, current_bytes, person_bytes));
}

void Generator::draw(Auction& auction, std::uint64_t position, const WantedFields& wanted) const {
  const std::uint64_t number = shuffled_number_at(position);
  const std::uint64_t event_id = first_id_ + number;
  JavaRandom random(static_cast<std::int64_t>(event_id));
  auction.date_time = time_of(number);
  auction.id = last_auction(event_id) + first_auction_id;
  if (!wanted.auction_numbers && !wanted.auction_texts && !wanted.auction_extra) return;
  auction.seller = seller_of(random, event_id);
  auction.category = first_category + random.next_int(categories);
  auction.initial_bid = price_at(random.next_double());

  // An auction stays open until about as many others as are to be in flight have opened.
  constexpr std::uint64_t events_open = auctions_in_flight * events_per_round / auctions_per_round;
  const std::int64_t horizon_ms = time_of(number + events_open).ms - auction.date_time.ms;
  const std::int64_t open_ms = 1 + random.next_long(std::max(2 * horizon_ms, std::int64_t{1}));
  auction.expires = auction.date_time + Duration(open_ms);

  if (!wanted.auction_texts && !wanted.auction_extra) return;
  auction.item_name = words(random, 20);
  auction.description = words(random, 100);
  auction.reserve = auction.initial_bid + price_at(random.next_double());
  if (!wanted.auction_extra) return;
  const std::size_t current_bytes = 8 + auction.item_name.size() + auction.description.size() + 40;
  auction.extra = noise(random, padding_bytes(random, current_bytes, auction_bytes));
}

void Generator::draw(Bid& bid, std::uint64_t position, const WantedFields& wanted) const {
  const std::uint64_t number = shuffled_number_at(position);
  const std::uint64_t event_id = first_id_ + number;
  JavaRandom random(static_cast<std::int64_t>(event_id));
  bid.date_time = time_of(number);
  const bool wants_texts = wanted.bid_extra || wanted.bid_channel || wanted.bid_url;
  if (!wanted.bid_numbers && !wanted.bid_price && !wants_texts) return;
  bid.auction = auction_of(random, event_id);
  bid.bidder = bidder_of(random, event_id);
  const double price = random.next_double();
  if (!wants_texts) {
    if (wanted.bid_price) bid.price = price_at(price);
    return;
  }
  const std::size_t extra_bytes = padding_bytes(random, 32, bid_bytes);
  JavaRandom extra = random;

  // Drawn last, so that the draws before stay those of Beam, whose bids know no channels. But looked up first, since that takes long.
  random.skip(noise_draws(extra_bytes));
  const Channel& channel = channels_[channel_of(random)];
  if (wanted.bid_channel || wanted.bid_url) __builtin_prefetch(&channel);

  if (wanted.bid_price) bid.price = price_at(price);
  if (wanted.bid_extra) bid.extra = noise(extra, extra_bytes);
  if (wanted.bid_channel) bid.channel = channel.name();
  if (wanted.bid_url) bid.url = channel.url();
}

}  // namespace weir::nexmark_events
