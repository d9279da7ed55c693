// Whether a job can be made of a bundle and options is found out when it is submitted, and not when all nodes have fetched it. The
// job's code may do anything, so a process of its own looks.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include <weir/base/result.hpp>
#include <weir/node/api_types.hpp>
#include <weir/node/job_outline.hpp>
#include <weir/node/script_types.hpp>

namespace weir {

struct CheckedJob {
  std::vector<std::string> writes;  // files, as output_files.hpp names them
};

struct JobCheckOptions {
  std::string program;             // the binary `weir`
  std::uint64_t memory_bytes = 0;  // that the process may have, as a worker; 0: no limit
  std::filesystem::path signature_cache = {};  // see shell/signature_cache.hpp; empty: none
};

/// Runs `weir worker --describe`. The Error is what that says is wrong, or how it ended, in one line. Blocks.
Result<CheckedJob> check_job(const JobCheckOptions& options, const std::filesystem::path& bundle, const api::SubmitRequest& request);
/// The same for the state that the job declares.
Result<JobOutline> outline_job(const JobCheckOptions& options, const std::filesystem::path& bundle, const api::SubmitRequest& request,
                               const std::optional<BackfillRun>& backfill = {});
/// The same for the options that it takes, without the script.
Result<api::BundleDescription> describe_bundle(const JobCheckOptions& options, const std::filesystem::path& bundle);

}  // namespace weir
