// The messages of the admin actor, which owns all changes of running jobs. Values; <weir/admin/administered_job.hpp> gives a handle.
//
//   Change      -> ChangeInfo   the outcome: "done" or "undone"
//   Withdraw    -> ChangeInfo   the same, of the change that was to be given up
//   List        -> ChangeList
//   Subscribe   -> ChangeList   the changes so far; then StateEntered* SubscriptionEnded? to the sender
//   Unsubscribe ->
//
// A request that fails is answered with a Refusal. Every message names a job by its number; 0 is the job that the handle was made for.
#pragma once

#include <cstdint>
#include <string>

#include <weir/base/result.hpp>
#include <weir/record/record.hpp>
#include <weir/wire/change_records.hpp>

namespace weir::admin {

/// Changes of one job are accepted in the order in which they arrive.
struct Change {
  api::ChangeRequest request = {};
  std::uint64_t job = 0;
  bool detach = false;  // reply as soon as the change is accepted, with its state at that time
};
WEIR_LAZY_RECORD(Change, request, job, detach);

/// Withdraws a change that is waiting, or that is in progress and to which the job has not switched yet. If the cluster's leader is lost at
/// that moment, the change may continue; the reply then says "done".
struct Withdraw {
  std::uint64_t change = 0;  // 0 means the change in progress
  std::uint64_t job = 0;
  bool detach = false;
};
WEIR_LAZY_RECORD(Withdraw, change, job, detach);

struct List {
  std::uint64_t job = 0;
};
WEIR_LAZY_RECORD(List, job);

/// Subscribes the sender to the states that the job's changes enter, whoever requested them. Each state is sent once, in order, and the
/// last one precedes the outcome. The subscription lasts until the sender unsubscribes or terminates. Subscribing twice has no effect.
struct Subscribe {
  std::uint64_t job = 0;
};
WEIR_LAZY_RECORD(Subscribe, job);

struct Unsubscribe {
  std::uint64_t job = 0;
};
WEIR_LAZY_RECORD(Unsubscribe, job);

/// Sent to subscribers. `change.status` is the state that was entered.
struct StateEntered {
  api::ChangeInfo change = {};
  std::uint64_t job = 0;
};
WEIR_LAZY_RECORD(StateEntered, change, job);

/// Sent to subscribers when no more states will follow, because the job was forgotten or the admin actor has terminated.
struct SubscriptionEnded {
  std::string why = {};
  std::uint64_t job = 0;
};
WEIR_LAZY_RECORD(SubscriptionEnded, why, job);

/// The reason why a request failed. The message is one human-readable line.
struct Refusal : Error {
  enum class Kind : std::uint8_t {
    Refused = 1,  // nothing was done, and a retry will not help
    NoSuchJob,
    Unavailable,  // nothing was done, because no leader could be reached; retry
    Unknown,      // it may have been done; a retry with the same token applies it at most once
    Fault,        // a bug in Weir
    NotReady,     // nothing was done, because no worker has reported the job's plan yet; retry
  } kind = Kind::Refused;
};

}  // namespace weir::admin
