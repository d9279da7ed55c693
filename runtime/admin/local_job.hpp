// Translates the options of an embedded job into those of a standalone run, with the parser of a program's command line.
#pragma once

#include <weir/admin/admin.hpp>
#include <weir/node/command_line.hpp>

namespace weir {

/// `temporary_directory` is called if the job has no other place for its checkpoints. Throws Failure.
RunOptions run_options_of(const JobDefinition& job, const LocalJob& options, const std::function<std::string()>& temporary_directory);

}  // namespace weir
