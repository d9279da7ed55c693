#include <weir/registry/time_types.hpp>

#include <algorithm>
#include <array>

namespace weir {
namespace {

constexpr std::array<TimeType, 21> kTimeTypes{{
    {"date", ValueSort::Day, kNanosPerDay},
    {"time-millis", ValueSort::Span, kNanosPerMs},
    {"time-micros", ValueSort::Span, 1'000},
    {"timestamp-millis", ValueSort::Instant, kNanosPerMs},
    {"timestamp-micros", ValueSort::Instant, 1'000},
    {"timestamp-nanos", ValueSort::Instant, 1},
    {"local-timestamp-millis", ValueSort::Instant, kNanosPerMs},
    {"local-timestamp-micros", ValueSort::Instant, 1'000},
    {"local-timestamp-nanos", ValueSort::Instant, 1},
    {"io.debezium.time.Date", ValueSort::Day, kNanosPerDay},
    {"io.debezium.time.Time", ValueSort::Span, kNanosPerMs},
    {"io.debezium.time.MicroTime", ValueSort::Span, 1'000},
    {"io.debezium.time.NanoTime", ValueSort::Span, 1},
    {"io.debezium.time.MicroDuration", ValueSort::Span, 1'000},
    {"io.debezium.time.NanoDuration", ValueSort::Span, 1},
    {"io.debezium.time.Timestamp", ValueSort::Instant, kNanosPerMs},
    {"io.debezium.time.MicroTimestamp", ValueSort::Instant, 1'000},
    {"io.debezium.time.NanoTimestamp", ValueSort::Instant, 1},
    {"org.apache.kafka.connect.data.Date", ValueSort::Day, kNanosPerDay},
    {"org.apache.kafka.connect.data.Time", ValueSort::Span, kNanosPerMs},
    {"org.apache.kafka.connect.data.Timestamp", ValueSort::Instant, kNanosPerMs},
}};

}  // namespace

bool TimeType::put(std::int64_t number, ValueSlot to) const {
  const Int128 nanos = Int128{number} * unit_nanos;
  return (sort == ValueSort::Span || to.is(Kind::Duration) ? put_span(nanos, to) : put_instant(nanos, to)) || put_integer(number, to);
}

Int128 TimeType::number_of(const ValueType& type, const void* value) const {
  return sort_of(type) == ValueSort::Integer ? integer_of(type, value) : ticks_of(type, value, unit_nanos);
}

const TimeType* time_type_named(std::string_view name) {
  const auto* found = std::ranges::find(kTimeTypes, name, &TimeType::name);
  return found == kTimeTypes.end() ? nullptr : found;
}

}  // namespace weir
