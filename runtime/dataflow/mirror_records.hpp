// The states of the tables of a database mirror, and the commands that change them. These records also define the JSON of the HTTP API, by
// the rules of node/api_types.hpp. Values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <weir/record/record.hpp>

namespace weir::api {

/// The values of MirrorTableInfo::state.
namespace table_state {
inline constexpr const char* kFollowing = "following";
inline constexpr const char* kCopying = "copying";
inline constexpr const char* kHeld = "held";
inline constexpr const char* kPaused = "paused";
inline constexpr const char* kSkipped = "skipped";
}  // namespace table_state

struct MirrorTableInfo {
  std::string name;  // in the source
  std::string state = table_state::kFollowing;
  std::optional<std::string> reason = {};           // why it is held, or why it differs from its source
  std::optional<std::uint64_t> backlog_bytes = {};  // of the changes that are set aside; absent if a held table needs a new copy
  std::optional<std::uint64_t> dead_letters = {};
};
WEIR_LAZY_RECORD(MirrorTableInfo, name, state, reason, backlog_bytes, dead_letters);

/// A table that differs from its source, or that could not be compared.
struct VerifiedTableInfo {
  std::string name;
  std::uint64_t differing_rows = 0;
  std::uint64_t repaired_rows = 0;
  std::vector<std::string> keys = {};  // of the first differing rows
  std::optional<std::string> problem = {};
};
WEIR_LAZY_RECORD(VerifiedTableInfo, name, differing_rows, repaired_rows, keys, problem);

struct VerificationInfo {
  std::string token = {};          // of the command that started it; empty for a scheduled one
  std::string status = "running";  // running, done, cancelled
  bool repair = false;
  std::int64_t started_ms = 0;
  std::optional<std::int64_t> ended_ms = {};
  std::uint64_t tables = 0;
  std::uint64_t compared_tables = 0;
  std::uint64_t compared_rows = 0;
  std::uint64_t transferred_bytes = 0;  // of statements and results, to and from both servers
  std::vector<VerifiedTableInfo> findings = {};
};
WEIR_LAZY_RECORD(VerificationInfo, token, status, repair, started_ms, ended_ms, tables, compared_tables, compared_rows, transferred_bytes,
                 findings);

struct MirrorInfo {
  std::string name;
  std::vector<MirrorTableInfo> tables = {};
  bool can_verify = false;
  std::optional<VerificationInfo> verification = {};  // the latest
};
WEIR_LAZY_RECORD(MirrorInfo, name, tables, can_verify, verification);

struct MirrorList {
  std::vector<MirrorInfo> mirrors = {};
};
WEIR_LAZY_RECORD(MirrorList, mirrors);

struct MirrorCommand {
  std::string action = {};                 // copy, pause, resume, skip, verify, cancel-verify
  std::vector<std::string> tables = {};    // a verification without tables covers all
  std::optional<std::string> mirror = {};  // required if the job has several
  std::optional<bool> repair = {};
  std::optional<double> rows_per_s = {};
  std::optional<std::string> token = {};  // a verification that has this token already is not started again
};
WEIR_LAZY_RECORD(MirrorCommand, action, tables, mirror, repair, rows_per_s, token);

}  // namespace weir::api
