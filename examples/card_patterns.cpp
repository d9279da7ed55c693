// Finds card fraud by a pattern: three or more tiny payments that test a stolen card, no payment with a PIN, and then one that is a hundred
// times the last test, all within ten minutes. It ends with a table of the cards.
//
//   build/bin/card_patterns --events 1000000
#include <weir/operators/find_pattern.hpp>
#include <weir/weir.hpp>

namespace {

struct Payment {
  std::int64_t card = 0;
  std::int64_t cents = 0;
  bool with_pin = false;
  weir::EventTime at;
};
WEIR_RECORD(Payment, card, cents, with_pin, at);

struct Theft {
  std::int64_t card = 0;
  std::int64_t tests = 0;
  std::int64_t cents = 0;
  weir::EventTime first_test;
  weir::EventTime emptied;
};
WEIR_RECORD(Theft, card, tests, cents, first_test, emptied);

using Match = weir::Match<Payment>;

weir::Pattern<Payment> stolen_card() {
  return weir::Pattern<Payment>::begin("tests")
      .where([](const Payment& payment) { return payment.cents < 200; })
      .times_or_more(3)
      .greedy()
      .not_followed_by("owner")
      .where(&Payment::with_pin)
      .followed_by("large")
      .where([](const Payment& payment, const Match& so_far) { return payment.cents > 100 * so_far.last("tests").cents; })
      .within(std::chrono::minutes(10))
      .skip_past_last();
}

Theft theft_of(const Match& match) {
  const Payment& large = match.last("large");
  return {large.card, static_cast<std::int64_t>(match.count("tests")), large.cents, match.first("tests").at, large.at};
}

/// Payment n, of one of 1,000 cards: mostly ordinary, and now and then tiny or large.
Payment make_payment(std::int64_t n) {
  const std::uint64_t draw = weir::hash_integer(static_cast<std::uint64_t>(n) + 1);
  const auto some = static_cast<std::int64_t>(draw >> 32 & 0xfff);
  const std::uint64_t kind = draw >> 48 & 0xff;
  const std::int64_t cents = kind < 8 ? 100 + some % 100 : kind < 16 ? 40'000 + 10 * some : 500 + some;
  return {static_cast<std::int64_t>(draw % 1000), cents, kind >= 224, {n / 10 * 1000}};
}

}  // namespace

WEIR_JOB(card_patterns) {
  const auto events = options.number("events", {.help = "payments to generate", .fallback = "1000000"});
  if (events < 0) throw weir::Failure("option --events must not be negative");
  const auto payments = pipeline.source("payments", weir::Generate<Payment>{.record = make_payment, .count = events})
                            .event_time(&Payment::at, {.out_of_orderness = 5s});
  const auto thefts = weir::find_pattern(payments.key_by(&Payment::card), "stolen", stolen_card(), theft_of);
  thefts.key_by(&Theft::card).materialize("last theft").global().sink("table", weir::Console{}, {.parallelism = 1});
}
