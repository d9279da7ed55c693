#include <weir/sql/windowing.hpp>

#include <array>

#include <weir/rows/calendar.hpp>
#include <weir/rows/calls.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/fingerprint.hpp>
#include <weir/tables/table_options.hpp>

namespace weir::sql {
namespace {

constexpr std::int64_t kLongestWindowMs = std::int64_t{1} << 50U;  // 35,000 years: sums with times cannot overflow

std::int64_t bind_window_interval(const syntax::Expr& interval, const std::string& what, const QueryBinder& binder) {
  const Expression bound = bind_constant(interval, binder.context(), what);
  if (bound.type().id == rows::TypeId::IntervalMonths) {
    throw SqlError(interval.location, what + " cannot be in months or years, whose lengths vary; specify it in days");
  }
  if (bound.type().id != rows::TypeId::IntervalMillis || bound.is_null()) {
    throw SqlError(interval.location, what + " must be an interval, such as INTERVAL '10' MINUTE");
  }
  const Int128 ms = bound.value().integer();
  if (ms > kLongestWindowMs || ms < -kLongestWindowMs) throw SqlError(interval.location, what + " is longer than 35,000 years");
  return static_cast<std::int64_t>(ms);
}

std::string shape_text(const WindowShape& shape) {
  constexpr std::array<std::string_view, 4> kBeginnings = {"tumble of ", "hop of ", "cumulate of ", "session with a gap of "};
  return std::string(kBeginnings[static_cast<std::size_t>(shape.kind)]) + duration_text(shape.size_ms) +
         (shape.step_ms == 0 ? "" : " every " + duration_text(shape.step_ms)) +
         (shape.offset_ms == 0 ? "" : " offset by " + duration_text(shape.offset_ms));
}

}  // namespace

rows::Windows Windowing::windows() const {
  using Kind = rows::Windows::Kind;
  using Clock = rows::Windows::Clock;
  constexpr std::array<Kind, 4> kKinds = {Kind::Tumble, Kind::Hop, Kind::Cumulate, Kind::Session};
  const Clock of_event_time = batch ? Clock::EndOfInput : Clock::Watermark;
  return {.kind = given ? Kind::Given : kKinds[static_cast<std::size_t>(shape.kind)],
          .size_ms = given ? 0 : shape.size_ms,
          .step_ms = given ? 0 : shape.step_ms,
          .offset_ms = shape.offset_ms,
          .clock = shape.time == TimeKind::Processing ? Clock::Processing : of_event_time,
          .time_column = time_column,
          .zone = zone};
}

Windowing Windowing::renumbered(const ColumnList& mapping) const {
  Windowing moved = *this;
  if (time_column != kNoColumn) moved.time_column = mapping[time_column];
  return moved;
}

Attributes Windowing::bounds(const Relation& input, std::optional<std::int64_t> after_watermark_ms) const {
  const auto bound = [&](const std::string& name, WindowBound::Which which, rows::TypeId type) {
    return Attribute{
        .name = name, .type = rows::DataType::of(type, rows::kMillisPrecision).not_null(), .window = WindowBound{which, shape}};
  };
  Attributes columns = {bound("window_start", WindowBound::Which::Start, rows::TypeId::Timestamp),
                        bound("window_end", WindowBound::Which::End, rows::TypeId::Timestamp),
                        bound("window_time", WindowBound::Which::Time, shape.local ? rows::TypeId::TimestampLtz : rows::TypeId::Timestamp)};
  columns[2].time = shape.time;
  for (Attribute& column : columns) column.origin = column.name + " of " + shape_text(shape);
  if (given) columns[1].origin = input.columns()[time_column].origin;
  if (!after_watermark_ms || batch || shape.time != TimeKind::Event || !zone.is_fixed()) return columns;
  columns[2].after_watermark_ms = after_watermark_ms;
  if (!zone.is_utc()) return columns;
  columns[1].after_watermark_ms = *after_watermark_ms + 1;
  if (shape.kind != WindowShape::Kind::Session) columns[0].after_watermark_ms = *after_watermark_ms + 1 - shape.size_ms;
  return columns;
}

std::string Windowing::text(const Relation& input) const {
  const std::string where = zone.is_utc() ? "" : " in " + zone.name();
  if (given) return "the rows' " + shape_text(shape) + where;
  return shape_text(shape) + " on " + (time_column == kNoColumn ? "processing time" : input.columns()[time_column].origin) + where;
}

void Windowing::describe_dependencies(const Relation& input, Description& description) const {
  if (shape.time == TimeKind::Processing) description.depends_on(Dependency::Kind::ProcessingTime, "windows");
  if (shape.time != TimeKind::Event || batch || time_column == kNoColumn) return;
  if (!input.properties().append_only()) description.depends_on(Dependency::Kind::ArrivalOrder, "windows on a changelog");
  else if (!given && input.columns()[time_column].time == TimeKind::None)
    description.depends_on(Dependency::Kind::ArrivalOrder, "windows on a column that is no longer a time attribute");
}

std::string Windowing::identity() const {
  return shape_text(shape) + (given ? " given by " : " on ") + std::to_string(time_column) + (batch ? " at the end in " : " in ") +
         zone.name();
}

Fingerprint Windowing::fingerprint(const RelationFingerprint& input) const {
  Windowing without_index = *this;
  without_index.time_column = 0;
  return hash_join(hash_bytes(without_index.identity()), time_column == kNoColumn ? 0 : input.columns[time_column]);
}

WindowShape bind_window_shape(std::string_view function, std::span<const syntax::Expr> intervals, const QueryBinder& binder) {
  std::size_t next = 0;
  const auto length = [&](const std::string& word) {
    const std::string what = "the " + word + " of " + std::string(function);
    const std::int64_t ms = bind_window_interval(intervals[next++], what, binder);
    if (ms <= 0) throw SqlError(intervals[next - 1].location, what + " must be greater than 0");
    return ms;
  };
  WindowShape shape;
  if (function == "HOP") shape = {.kind = WindowShape::Kind::Hop, .step_ms = length("slide")};
  if (function == "CUMULATE") shape = {.kind = WindowShape::Kind::Cumulate, .step_ms = length("step")};
  if (function == "SESSION") shape.kind = WindowShape::Kind::Session;
  shape.size_ms = length(function == "SESSION" ? "gap" : "size");
  if (shape.kind == WindowShape::Kind::Cumulate && shape.size_ms % shape.step_ms != 0) {
    throw SqlError(intervals[1].location, "the size of CUMULATE must be a multiple of its step, but they are " +
                                              duration_text(shape.size_ms) + " and " + duration_text(shape.step_ms));
  }
  if (next < intervals.size()) shape.offset_ms = bind_window_interval(intervals[next], "the offset of " + std::string(function), binder);
  return shape;
}

Windowing bind_windowing(WindowShape shape, const Expression& time, Block& block, const QueryBinder& binder, const Location& location) {
  const rows::DataType& type = time.type();
  if (!type.is_timestamp()) throw SqlError(location, "a window needs a TIMESTAMP or a TIMESTAMP_LTZ, not " + to_text(type.or_null()));
  const bool batch = binder.settings().batch;
  if (shape.time == TimeKind::None && !batch) {
    throw SqlError(
        location,
        "a window needs a time attribute, and " + block.relation->text_of(time) +
            " is not one: use a column that has a WATERMARK or is PROCTIME(), and has not passed through a regular join or GROUP BY");
  }
  shape.local = type.id == rows::TypeId::TimestampLtz;
  Windowing windowing{.shape = shape, .batch = batch, .zone = shape.local ? binder.session().zone : rows::TimeZone()};
  if (shape.time == TimeKind::Processing) return windowing;
  const bool is_fine = type.precision > rows::kMillisPrecision;
  const Expression in_ms = is_fine ? rows::cast_to(time, rows::DataType::of(type.id, rows::kMillisPrecision), binder.session()) : time;
  const Extended with_time = extended(block.relation, {in_ms}, location);
  block.relation = with_time.relation;
  windowing.shape.time = TimeKind::Event;
  windowing.time_column = with_time.columns.front();
  return windowing;
}

std::optional<rows::WindowFiring> bind_firing(const Windowing& windowing, const ScriptSettings& settings, const Location& location) {
  if (windowing.batch) return std::nullopt;
  const rows::TableOptions given(rows::TableOptions::Values(settings.given.begin(), settings.given.end()));
  const auto delay_of = [&](const std::string& prefix) -> std::optional<Duration> {
    if (!given.flag(prefix + "enabled").value_or(false)) return std::nullopt;
    if (const auto delay = given.duration(prefix + "delay")) return delay;
    throw SqlError(location, "'" + prefix + "enabled' needs '" + prefix + "delay'; set it to '0 s' to fire without a delay");
  };
  const std::optional<Duration> early = delay_of("table.exec.emit.early-fire.");
  const std::optional<Duration> late = windowing.shape.time == TimeKind::Event ? delay_of("table.exec.emit.late-fire.") : std::nullopt;
  if (!early && !late) return std::nullopt;
  if (windowing.given || windowing.shape.kind == WindowShape::Kind::Session) {
    throw SqlError(location, "only a GROUP BY directly over TUMBLE, HOP or CUMULATE can fire early or late; reset 'table.exec.emit." +
                                 std::string(early ? "early" : "late") + "-fire.enabled' before this statement");
  }
  if (!late) return rows::WindowFiring{early};
  const Duration lateness = given.duration("table.exec.emit.allow-lateness").value_or(settings.state_ttl.value_or(Duration(0)));
  if (lateness <= Duration(0)) throw SqlError(location, "late firing needs 'table.exec.emit.allow-lateness' or 'table.exec.state.ttl'");
  return rows::WindowFiring{early, *late, lateness};
}

std::string duration_text(std::int64_t ms) {
  constexpr std::array<std::pair<std::int64_t, std::string_view>, 4> kUnits = {
      {{rows::kMsPerDay, " d"}, {rows::kMsPerHour, " h"}, {rows::kMsPerMinute, " min"}, {rows::kMsPerSecond, " s"}}};
  for (const auto& [length, unit] : kUnits) {
    if (ms % length == 0) return std::to_string(ms / length) + std::string(unit);
  }
  return std::to_string(ms) + " ms";
}

}  // namespace weir::sql
