// What clients ask to change about a running job, and what they are told of it. The admin actor's messages carry these records, and
// they are the JSON of the HTTP API as well, by the rules of node/api_types.hpp. Values.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <weir/record/record.hpp>

namespace weir::api {

/// What an upgrade does to state.
struct StateEffects {
  std::vector<std::string> notes = {};  // a line for people about each
  std::vector<std::string> added = {};  // state that only the new code has: an operator, or operator/state
  std::string one_way = {};             // why the old code could not go on from the new code's state; empty: it could
  std::string refusal = {};             // why it cannot be done right; empty: nothing is known against it
};
WEIR_LAZY_RECORD(StateEffects, notes, added, one_way, refusal);

/// POST jobs/{id}/changes: what is to be otherwise while the job runs. What is absent stays.
struct ChangeRequest {
  std::optional<std::uint32_t> parallelism = {};            // of the job
  std::map<std::string, std::uint32_t> operators = {};      // parallelism of these, and of those chained to them
  std::map<std::string, std::string> moves = {};            // a task's number or name to the node that its slot is to run on
  bool rebalance = false;                                   // its slots are spread evenly again
  std::optional<std::string> bundle = {};                   // the job's new code
  std::optional<std::vector<std::string>> drop_state = {};  // that the new code no longer has, as in SubmitRequest
  bool restart = false;                                     // the job's own code reads its options anew
  std::map<std::string, std::string> options = {};          // live ones; with a bundle or a restart, any
  std::vector<std::string> unset = {};                      // options that the new code no longer has
  std::map<std::string, double> limits = {};                // of sources: records a second
  std::vector<std::string> unlimited = {};                  // sources that read as fast as they can again
  std::vector<std::string> pause = {};                      // sources
  std::vector<std::string> resume = {};                     // sources
  std::optional<std::uint32_t> checkpoint_interval_ms = {};
  std::optional<std::uint32_t> alignment_limit_ms = {};
  std::vector<std::string> writes = {};            // files that the new code writes; the node that takes the request finds them out
  bool alone = false;                              // refused while another change is under way, instead of waiting for it
  bool dry_run = false;                            // only said what would happen
  bool spread_keys = false;                        // hot ranges of keys are moved apart
  std::map<std::string, std::string> attach = {};  // a sink, as branches.hpp has it, to the operator whose stream it gets
  std::vector<std::string> detach = {};            // sinks that were attached
  std::optional<std::uint32_t> autoscale = {};     // the most tasks that the job gives an operator by itself; 0: it does not
  std::optional<std::uint32_t> shadow_ms = {};     // for how long new code runs beside the old first, and must give the same rows
  std::optional<std::string> token = {};           // idempotency key: asking again with the same one finds the change of the first time
  std::optional<std::uint32_t> probation_ms = {};  // for how long the old code takes over again if the job fails; absent: five minutes
  std::optional<StateEffects> effects = {};        // the node that takes the request finds them out
  std::optional<std::vector<std::string>> accept = {};  // states of a script that may go on though their premises change
};
WEIR_LAZY_RECORD(ChangeRequest, parallelism, operators, moves, rebalance, bundle, drop_state, restart, options, unset, limits, unlimited,
                 pause, resume, checkpoint_interval_ms, alignment_limit_ms, writes, alone, dry_run, spread_keys, attach, detach, autoscale,
                 shadow_ms, token, probation_ms, effects, accept);

struct ChangeInfo {
  std::uint64_t id = 0;  // counts from 1 in a job's life; 0: it was only tried
  std::string what = {};
  std::string status = {};   // waiting, preparing, copying, shadowing, switching, settling, done, undone; possible: it was only tried
  std::string message = {};  // why it is undone; of autoscaling that was only tried, what it would do now
  std::int64_t asked_ms = 0;
  std::optional<std::int64_t> ended_ms = {};
  std::optional<std::int64_t> pause_ms = {};  // how long the job stood still
  std::uint64_t moved_bytes = 0;              // state that its tasks took over
  std::vector<std::string> nodes = {};        // of one that was only tried: where each slot would run
  std::vector<std::string> states = {};       // every status that it has had, from "waiting" on; empty: it was only tried
  std::optional<std::string> token = {};      // of its request
  std::vector<std::string> notes = {};        // of an upgrade: what it does to state, and whether it is on probation
};
WEIR_LAZY_RECORD(ChangeInfo, id, what, status, message, asked_ms, ended_ms, pause_ms, moved_bytes, nodes, states, token, notes);

/// Newest first.
struct ChangeList {
  std::vector<ChangeInfo> changes;
};
WEIR_LAZY_RECORD(ChangeList, changes);

/// POST jobs/{id}/withdraw.
struct WithdrawRequest {
  std::optional<std::uint64_t> change = {};  // absent: the one that is under way
};
WEIR_LAZY_RECORD(WithdrawRequest, change);

}  // namespace weir::api
