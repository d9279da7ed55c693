// Verifies that a table still has the rows that a backfill must replay. All functions throw PermanentFailure if it does not.
#pragma once

#include <weir/operators/source.hpp>
#include <weir/rows/source_replay.hpp>

namespace weir::rows {

[[noreturn]] void fail_for_history(const ReplaySpec& spec, const std::string& what);
/// For splits that have not been read yet: the beginning of a log must not have expired.
void require_beginnings(const TaskSplits& splits, const ReplaySpec& spec);
/// For a dry run. Opens the source without reading it, and throws Failure if that fails.
void check_history(const OperatorFactory& source, const ReplaySpec& spec, OperatorContext& context);

}  // namespace weir::rows
