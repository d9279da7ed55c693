// A script that comes over HTTP is planned, and previewed, in a LimitedProcess of its own. Bodies are JSON, framed as in postgres_channel.hpp:
//
//   check    := server: 'C' ScriptRequest, process: 'R' ScriptInfo
//   pack     := server: 'B' ScriptRequest, process: 'R' ScriptInfo
//   mask     := server: 'M' ScriptRequest, process: 'R' ScriptInfo
//   preview  := server: 'P' ScriptRequest, process: ('R' PreviewInfo)+     each has what is new; the last one's status is not "running"
//
// The request has a name, a time zone and a number of rows.
#pragma once

#include <chrono>
#include <cstddef>
#include <string_view>

namespace weir::shell {

/// The one argument with which the binary becomes such a process.
inline constexpr std::string_view kScriptProcessWord = "script-process";

inline constexpr std::size_t kLongestScriptMessage = 64 << 20;  // bytes
inline constexpr std::chrono::seconds kLongestPlanning{20};     // as long as a node gives a bundle that is submitted
inline constexpr std::chrono::seconds kLongestPreview{300};     // some windows of a minute close within it

inline constexpr const char* kPlanningTooLong = "planning the script exceeded the timeout of 20 s";

/// Returns the exit status, unless it has run a preview: then it ends the process, without waiting for the job's tasks.
int run_script_process();

}  // namespace weir::shell
