// Some faults show only when a task opens its operators. These functions open those that touch nothing outside the process, and throw the
// Failure that the task would. Sinks and the sources of servers are left out, because opening them already disturbs a job that still runs.
#pragma once

#include <weir/coordination/restore.hpp>

namespace weir {

/// Keyed state may be huge. Keeps all lists, and the first rows of each keyed table.
Manifest parts_for_rehearsal(Manifest manifest);

/// Checks that the plan has the stored operators and key groups, and that its operators can read their state.
void rehearse_restore(const Plan& plan, StoredJob stored);

/// For a job that starts without state: checks that its local input files can be listed.
void rehearse_file_sources(const Plan& plan);

}  // namespace weir
