// A developer owns the bundles that it uploads and the jobs that it submits. The node writes the owner into the bundle's header, so the
// bundle's id cannot be used to read or run another user's script, and every process that loads it knows that it must be confined. The
// job's option kOwnerOption repeats the name. An empty owner stands for the administrators.
//
//   owned bundle := first line of a script bundle, "-- owner: " name "\n", the rest of it
#pragma once

#include <map>
#include <string>
#include <string_view>

#include <weir/base/confinement.hpp>
#include <weir/node/principal.hpp>

namespace weir {

struct NodeOptions;

/// Names become parts of paths and log lines.
Result<void> check_token_name(std::string_view name);

std::string owner_in(const std::map<std::string, std::string>& options);
/// Returns the options of a request with the principal as their owner. An administrator may name any owner, or none.
Result<std::map<std::string, std::string>> with_owner(std::map<std::string, std::string> options, const Principal& principal);
/// Checks that the principal owns an object, such as "job 7".
Result<void> check_owner(const Principal& principal, const std::string& owner, const std::string& object);

std::string owner_of_bundle(std::string_view bytes);
std::string owner_of_bundle_file(const std::filesystem::path& file);
/// Fails unless the bundle is a SQL script or the owner is empty.
Result<std::string> owned_bundle(std::string bytes, const std::string& owner);

/// Checks that the directories for developers contain none of the node's own files.
Result<void> check_sql_directories(const NodeOptions& options);
/// Puts the directories into the environment, where confinement_of() finds them, also in child processes. Call it before threads start.
void export_sql_directories(const NodeOptions& options);
/// Throws Failure if the name is invalid.
Confinement confinement_of(const std::string& owner);
/// Runs `work` within the owner's confinement, or directly if the owner is empty. See run_confined().
void run_as_owner(const std::string& owner, const std::function<void()>& work, const std::filesystem::path& scratch = {});

}  // namespace weir
