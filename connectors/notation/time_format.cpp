#include <weir/connectors/time_format.hpp>

#include <weir/connectors/time_rules.hpp>

namespace weir {

TimeFormat::TimeFormat(std::string_view format, std::string_view zone, int year)
    : rules_(std::make_shared<const TimeRules>(format, zone, year)) {}

std::optional<EventTime> TimeFormat::read(std::string_view text) const {
  const auto time = rules_->read(text);
  return time ? std::optional(time->instant.event_time()) : std::nullopt;
}

std::optional<EventTime> TimeFormat::find(std::string_view line) const {
  const auto time = rules_->find(line);
  return time ? std::optional(time->instant.event_time()) : std::nullopt;
}

std::string TimeFormat::text(EventTime time) const {
  std::string text;
  rules_->append(text, Instant::of(time), Instant::kMillisecondDigits);
  return text;
}

}  // namespace weir
