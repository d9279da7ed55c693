// Some faults show only when a task opens its operators. These functions open those that touch nothing outside the process, and throw the
// Failure that the task would. Sinks and the sources of servers are not opened, but asked; see dataflow/start_check.hpp.
#pragma once

#include <weir/coordination/restore.hpp>

namespace weir {

/// Keyed state may be huge. Keeps all lists, and the first rows of each keyed table.
Manifest parts_for_rehearsal(Manifest manifest);

/// Checks that the plan has the stored operators and key groups, and that its operators can read their state.
void rehearse_restore(const Plan& plan, StoredJob stored);

/// Checks the servers of sources and sinks, and for a fresh start also the local input files.
void rehearse_connectors(const Plan& plan, StartCheck::Kind kind);

}  // namespace weir
