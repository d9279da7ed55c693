// Joins and set operations store a deadline with each row: its arrival time plus the TTL, or plus kEndlessLife without one. These functions
// adjust restored deadlines to the TTL of the running job. Call them before the table is declared.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include <weir/dataflow/operator.hpp>
#include <weir/state/stored_time_to_live.hpp>

namespace weir::rows {

/// For a RowTable whose values have the deadline at `offset_bytes`.
void declare_entry_deadlines(OperatorContext& context, const std::string& table, std::optional<Duration> time_to_live,
                             std::size_t offset_bytes);
/// For a CountedRows.
void declare_counted_deadlines(OperatorContext& context, const std::string& table, std::optional<Duration> time_to_live);
/// For a JoinLog whose times are deadlines.
void declare_log_deadlines(OperatorContext& context, const std::string& log, std::optional<Duration> time_to_live);

}  // namespace weir::rows
