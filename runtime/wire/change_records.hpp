// Requests to change a running job, and the replies. The admin actor's messages carry these records, and they also define the JSON of the
// HTTP API, by the rules of node/api_types.hpp. Values.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <weir/dataflow/backfill_records.hpp>
#include <weir/record/note.hpp>
#include <weir/record/record.hpp>

namespace weir::api {

/// What an upgrade does to state.
struct StateEffects {
  std::vector<std::string> notes = {};            // one human-readable line per effect
  std::vector<std::string> added = {};            // state that only the new code has: an operator, or operator/state
  std::string one_way = {};                       // why the old code could not restore the new code's state; empty if it could
  std::string refusal = {};                       // why the upgrade is unsafe; empty if no reason is known
  std::optional<std::vector<Note>> details = {};  // the notes as records; see dataflow/state_effects.hpp
};
WEIR_LAZY_RECORD(StateEffects, notes, added, one_way, refusal, details);

/// The body of POST jobs/{id}/changes. Absent fields leave their setting unchanged.
struct ChangeRequest {
  std::optional<std::uint32_t> parallelism = {};            // the job's parallelism
  std::map<std::string, std::uint32_t> operators = {};      // by operator; also applies to operators chained to it
  std::map<std::string, std::string> moves = {};            // from a task's number or name to the target node of its slot
  bool rebalance = false;                                   // spread the slots evenly over the nodes
  std::optional<std::string> bundle = {};                   // the job's new code
  std::optional<std::vector<std::string>> drop_state = {};  // state that the new code no longer has, as in SubmitRequest
  bool restart = false;                                     // restart the current code, so that it rereads its options
  std::map<std::string, std::string> options = {};          // live options; any option with a bundle or a restart
  std::vector<std::string> unset = {};                      // options that the new code no longer has
  std::map<std::string, double> limits = {};                // rate limits of sources, in records per second
  std::vector<std::string> unlimited = {};                  // sources whose rate limit is removed
  std::vector<std::string> pause = {};                      // sources
  std::vector<std::string> resume = {};                     // sources
  std::optional<std::uint32_t> checkpoint_interval_ms = {};
  std::optional<std::uint32_t> alignment_limit_ms = {};
  std::vector<std::string> writes = {};                 // files that the new code writes; set by the receiving node
  bool alone = false;                                   // fail instead of waiting if another change is in progress
  bool dry_run = false;                                 // only report what would happen
  bool spread_keys = false;                             // redistribute hot key ranges
  std::map<std::string, std::string> attach = {};       // from a sink, in the syntax of branches.hpp, to its input operator
  std::vector<std::string> detach = {};                 // sinks that were attached
  std::optional<std::uint32_t> autoscale = {};          // the autoscaler's maximum parallelism; 0 disables it
  std::optional<std::uint32_t> shadow_ms = {};          // how long the new code first runs beside the old, with equal output
  std::optional<std::string> token = {};                // idempotency key: a repeated request returns the original change
  std::optional<std::uint32_t> probation_ms = {};       // how long a failure rolls back to the old code; five minutes by default
  std::optional<StateEffects> effects = {};             // set by the receiving node
  std::optional<std::vector<std::string>> accept = {};  // states of a script to keep although their signatures change
  std::optional<std::string> author = {};               // these three are set by the receiving node
  std::optional<std::string> links = {};
  std::optional<BackfillStep> backfill = {};
  std::optional<std::vector<std::string>> rebuild = {};  // views and keyed sinks of a script to compute again from their tables
};
WEIR_LAZY_RECORD(ChangeRequest, parallelism, operators, moves, rebalance, bundle, drop_state, restart, options, unset, limits, unlimited,
                 pause, resume, checkpoint_interval_ms, alignment_limit_ms, writes, alone, dry_run, spread_keys, attach, detach, autoscale,
                 shadow_ms, token, probation_ms, effects, accept, author, links, backfill, rebuild);

struct ChangeInfo {
  std::uint64_t id = 0;  // counts from 1 for each job; 0 for a dry run
  std::string what = {};
  std::string status = {};   // waiting, preparing, copying, shadowing, switching, settling, done, undone; possible for a dry run
  std::string message = {};  // why it was undone; for a dry run of autoscaling, what that would do now
  std::int64_t asked_ms = 0;
  std::optional<std::int64_t> ended_ms = {};
  std::optional<std::int64_t> pause_ms = {};      // how long the job was paused
  std::uint64_t moved_bytes = 0;                  // the size of the state that was moved
  std::vector<std::string> nodes = {};            // for a dry run: the node of each slot
  std::vector<std::string> states = {};           // every status so far, starting with "waiting"; empty for a dry run
  std::optional<std::string> token = {};          // the request's idempotency key
  std::vector<std::string> notes = {};            // for an upgrade: its effects on state, and its probation
  std::optional<std::string> author = {};         // the name of the request's access token
  std::optional<std::vector<Note>> details = {};  // the notes of an upgrade as records
  /// For a dry run: the phrases of its notes that name a flag; see note_controls().
  std::optional<std::map<std::string, std::string>> controls = {};
};
WEIR_LAZY_RECORD(ChangeInfo, id, what, status, message, asked_ms, ended_ms, pause_ms, moved_bytes, nodes, states, token, notes, author,
                 details, controls);

/// Newest first.
struct ChangeList {
  std::vector<ChangeInfo> changes;
};
WEIR_LAZY_RECORD(ChangeList, changes);

/// POST jobs/{id}/withdraw.
struct WithdrawRequest {
  std::optional<std::uint64_t> change = {};  // the change in progress by default
};
WEIR_LAZY_RECORD(WithdrawRequest, change);

}  // namespace weir::api
