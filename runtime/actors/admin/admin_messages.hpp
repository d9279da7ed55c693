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
  bool detach = false;  // answered as soon as it is accepted, with the state that it has then
};
WEIR_LAZY_RECORD(Change, request, job, detach);

/// Gives up a change that waits, or one that is under way and to which the job has not switched yet. If a cluster's leader is lost at
/// that moment, the change may go on; the answer then says "done".
struct Withdraw {
  std::uint64_t change = 0;  // 0: the one that is under way
  std::uint64_t job = 0;
  bool detach = false;
};
WEIR_LAZY_RECORD(Withdraw, change, job, detach);

struct List {
  std::uint64_t job = 0;
};
WEIR_LAZY_RECORD(List, job);

/// From now on the sender is told every state that a change of the job enters, whoever asked for the change: each once, in order, and
/// the last one before the outcome. It lasts until the sender unsubscribes or ends. Subscribing twice changes nothing.
struct Subscribe {
  std::uint64_t job = 0;
};
WEIR_LAZY_RECORD(Subscribe, job);

struct Unsubscribe {
  std::uint64_t job = 0;
};
WEIR_LAZY_RECORD(Unsubscribe, job);

/// To a subscriber. `change.status` is the state that was entered.
struct StateEntered {
  api::ChangeInfo change = {};
  std::uint64_t job = 0;
};
WEIR_LAZY_RECORD(StateEntered, change, job);

/// To a subscriber: no more states will come, because the job was forgotten or the admin actor has ended.
struct SubscriptionEnded {
  std::string why = {};
  std::uint64_t job = 0;
};
WEIR_LAZY_RECORD(SubscriptionEnded, why, job);

/// Why a request has no answer. The message is one line for people.
struct Refusal : Error {
  enum class Kind : std::uint8_t {
    Refused = 1,  // nothing was done, and asking again will not help
    NoSuchJob,
    Unavailable,  // nothing was done, since no leader could be reached; ask again
    Unknown,      // it may have been done; asking again with the same token does it at most once
    Fault,        // a bug in Weir
    NotReady,     // nothing was done, since no worker has told the leader the job's plan yet; ask again
  } kind = Kind::Refused;
};

}  // namespace weir::admin
