// Chooses how each sink is taken over, and how much of each table's history it needs. It looks only at the plan.
#pragma once

#include <weir/sql/script_version.hpp>
#include <weir/sql/takeover_consents.hpp>
#include <weir/sql/takeover_record.hpp>

namespace weir::sql {

/// How far a result depends on earlier rows: by so many milliseconds of event time, or as these two say.
using HistorySpan = std::int64_t;
inline constexpr HistorySpan kNoHistory = -1;
inline constexpr HistorySpan kWholeHistory = INT64_MAX;

struct SinkAnalysis {
  const Sink* sink = nullptr;
  TakeoverMethod method = TakeoverMethod::Continue;
  std::vector<std::pair<const Scan*, HistorySpan>> tables = {};
  bool is_timed = false;  // the watermark decides when its rows are emitted
  // For Windows.
  bool has_aggregate_times = false;          // its rows come from window aggregates, with their event times
  std::optional<std::uint32_t> column = {};  // a window bound that grows as windows fire
};

bool is_captured(const Scan& scan);
/// True for an aggregation over windows of event time.
bool is_window_aggregate(const Relation& relation);
/// True if no other statement of the job writes the sink's table. A table of the same name at another address needs a consent, because
/// host names, proxies and search paths can make it the same one.
bool is_only_writer(const Sink& sink, const ScriptVersion& job, TakeoverConsents& consents);

/// `is_readable` says whether the sink's table can be read. Throws Failure with the reason if no method is exact.
SinkAnalysis analyze_sink(const Sink& sink, const ScriptVersion& job, const std::function<bool(const Sink&)>& is_readable,
                          TakeoverConsents& consents);

}  // namespace weir::sql
