#include <weir/connectors/faker.hpp>

#include <algorithm>
#include <cmath>
#include <random>

#include <weir/base/operator_warning.hpp>
#include <weir/dataflow/operator_clock.hpp>

namespace weir {
namespace {

constexpr std::int64_t kScheduleNanosPerMs = 1'000'000;

std::int64_t interval_ns_of_rate(double records_per_second) {
  if (!(records_per_second >= 1e-6)) throw PermanentFailure("a Faker source's records_per_second must be at least 0.000001");
  return std::max<std::int64_t>(std::llround(1e9 / records_per_second), 1);
}

}  // namespace

FakerSchedule::FakerSchedule(const Options& options, const SplitPosition& from, OperatorContext& context)
    : count_(options.count.value_or(INT64_MAX)),
      interval_ns_(interval_ns_of_rate(options.records_per_second)),
      seed_(options.seed),
      position_(from),
      context_(context) {
  use_monotonic_clock(context);
  const EventTime previous{(position_.offset - interval_ns_) / kScheduleNanosPerMs};
  if (previous > EventTime{context.now().ms} + 5s)
    warn(context.name(), "the source waits, because the wall clock is behind the time of its last record, " + to_text(previous));
}

std::int64_t FakerSchedule::records_due() const {
  const std::int64_t late_ns = (context_.now().ms + 1) * kScheduleNanosPerMs - 1 - position_.offset;
  return late_ns < 0 || position_.record >= count_ ? 0 : std::min(late_ns / interval_ns_ + 1, count_ - position_.record);
}

ReadResult FakerSchedule::generate(const std::function<bool(FakerContext&)>& add) {
  if (position_.offset == 0) {
    // The random fraction of a millisecond gives different values to sources that start together.
    position_.offset = context_.now().ms * kScheduleNanosPerMs + RandomBits(std::random_device()()).between(1, kScheduleNanosPerMs - 1);
    return ReadResult::store_position();
  }
  std::int64_t due = records_due();
  for (bool has_room = true; due > 0 && has_room; --due) {
    const std::uint64_t seed = hash_integer(static_cast<std::uint64_t>(seed_.value_or(position_.offset)));
    FakerContext row{RandomBits(hash_join(seed, static_cast<std::uint64_t>(position_.record))), {position_.offset / kScheduleNanosPerMs}};
    has_room = add(row);
    position_ = {position_.offset + interval_ns_, position_.record + 1};
  }
  if (position_.record >= count_) return ReadResult::end();
  if (due > 0) return ReadResult::more();
  return ReadResult::wait_for(Duration(std::max<std::int64_t>(position_.offset / kScheduleNanosPerMs - context_.now().ms, 1)));
}

SplitLag FakerSchedule::lag() const {
  if (position_.offset == 0) return {};
  const std::int64_t due = records_due();
  return {.records = static_cast<std::uint64_t>(due),
          .overdue = Duration(due > 0 ? context_.now().ms - position_.offset / kScheduleNanosPerMs : 0)};
}

}  // namespace weir
