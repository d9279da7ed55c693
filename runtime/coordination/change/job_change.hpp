// How a job runs, and what people change about that while it does. A job's spec stays as it was submitted; its plan is what changes.
//
//   change := ChangeJob BeginAttempt CommitCheckpoint     done: with the first checkpoint that an attempt under the new plan completes
//           | ChangeJob BeginAttempt? EndChange           undone: the job goes on under the plan it had
//
// EnterStage may come anywhere between a change's first command and its last.
//
// A change says only what is to differ, so one that waits for another builds on what that leaves. What a running attempt takes in, such
// as the rate of a source, is done as soon as it is logged.
//
// A job that has failed goes on with an upgrade, from its newest checkpoint. Within the probation of an upgrade, the EndJob of a failure
// is such a one, back to the old code. Either may have several attempts, since the plan before it has failed. Values and pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <weir/base/result.hpp>
#include <weir/base/time.hpp>
#include <weir/coordination/cluster_node.hpp>
#include <weir/dataflow/alignment_limit.hpp>
#include <weir/dataflow/backfill_records.hpp>
#include <weir/record/note.hpp>

namespace weir {

/// Ended changes of a job that are remembered.
constexpr std::size_t kMostChanges = 100;
/// Stages of a change that are remembered. An undisturbed change has four; one that is prepared anew has them again.
constexpr std::size_t kMostStages = 64;

struct JobPlan {
  std::string bundle;  // its SHA-256
  std::map<std::string, std::string> options;
  std::vector<std::string> drop_state;  // as PlanOptions has it
  std::vector<std::string> writes;      // files that no other job may write until this one has ended
  std::uint32_t parallelism = 1;
  std::map<std::string, std::uint32_t> operators;  // parallelism of those that were given one of their own
  std::map<std::uint32_t, ClusterNodeId> places;   // slots that were moved by hand: where each is as long as its node takes tasks
  std::map<std::string, double> limits;            // of sources: records a second
  std::set<std::string> paused;                    // sources
  std::optional<Duration> checkpoint_interval;
  Duration alignment_limit = kDefaultAlignmentLimit;
  std::map<std::string, std::vector<std::uint32_t>> cuts = {};  // as PlanOptions has them
  std::map<std::string, std::string> branches = {};             // sinks that were attached, and the stream that each reads
  std::uint32_t autoscale = 0;                                  // the most tasks that it gives an operator by itself; 0: it does not

  std::string links = {};                    // to the cluster's catalog; see graph/catalog_links.hpp
  std::optional<BackfillRun> backfill = {};  // only in the plan that runs during one, which is not logged
  bool adaptive_checkpoints = false;         // as in CheckpointOptions

  /// That it takes on the cluster's nodes: a slot has one task of each operator, and the last ones fewer.
  std::uint32_t slots() const;
  /// Of sources that are limited or paused: records a second.
  std::map<std::string, double> rates() const;

  friend bool operator==(const JobPlan&, const JobPlan&) = default;
};

/// What is to differ from a plan. What is empty stays as it is.
struct PlanStep {
  std::string bundle;
  std::map<std::string, std::optional<std::string>> options;  // these; none: as if it had never been given
  std::vector<std::string> drop_state;                        // of the operators that a new bundle lacks
  std::vector<std::string> writes;                            // of new code or options: all files that it does
  std::optional<std::uint32_t> parallelism;                   // of the job: of all operators that the author gave none
  std::map<std::string, std::uint32_t> operators;             // of these
  std::map<std::uint32_t, ClusterNodeId> places;
  enum class Spread : std::uint8_t {
    AsItIs,
    Anew,    // no slot stays where it was moved by hand
    Vacate,  // only off nodes that are to end
  } spread = Spread::AsItIs;
  enum class Read : std::uint8_t { Live, Anew } options_are_read = Read::Live;  // Anew: by code that starts
  std::map<std::string, std::optional<double>> limits;                          // none: as fast as it can
  std::map<std::string, bool> paused;                                           // false: it goes on
  std::optional<Duration> checkpoint_interval;
  std::optional<Duration> alignment_limit;
  std::map<std::string, std::vector<std::uint32_t>> cuts = {};
  std::map<std::string, std::optional<std::string>> branches = {};  // none: it is detached
  std::optional<std::uint32_t> autoscale = {};
  std::optional<Duration> shadow = {};  // for how long new code is compared with the old first
  std::optional<Duration> probation = {};  // for how long afterwards the old code takes over again if the job fails
  std::vector<std::string> added = {};     // state that only the new code has, as drop_state names it
  std::vector<std::string> notes = {};     // for people: what it does to state
  bool revives = false;                    // the job has failed, and goes on with this upgrade

  std::vector<api::Note> details = {};  // its effects on state as records
  std::string author = {};              // the name of the request's token; empty without one, and for Weir's own changes
  std::optional<std::string> links = {};
  std::optional<BackfillStep> backfill = {};
  std::string public_what = {};  // the change's description up to the first value of an option; empty if it has none

  /// Whether the job's pipeline is built anew, so that no task stays.
  bool is_upgrade() const { return !bundle.empty() || options_are_read == Read::Anew; }

  /// Whether a running attempt takes all of it in: options must be live ones then, which whoever asks has checked.
  bool is_live() const;

  friend bool operator==(const PlanStep&, const PlanStep&) = default;
};

JobPlan after(JobPlan plan, const PlanStep& step);

/// A step, and what it is in words.
struct ProposedChange {
  std::string what;
  PlanStep step = {};

  void say(const std::string& more) { what += (what.empty() ? "" : ", ") + more; }
};

/// A change that is not over. A job's first one is under way, the others wait for it.
struct PendingChange {
  std::uint64_t id = 0;  // counts from 1 in a job's life
  std::string what;      // for people: "parallelism 2 to 4"
  PlanStep step;
  std::int64_t asked_ms = 0;
  std::uint64_t attempt = 0;  // that runs under the new plan; 0: none yet
  std::string token = {};     // the idempotency key of its request; empty: it had none
  std::vector<std::string> stages = {};  // that it has entered, oldest first: "preparing", "copying" and so on

  friend bool operator==(const PendingChange&, const PendingChange&) = default;
};

enum class ChangeKind : std::uint8_t { Other, Upgrade, Rescale };
WEIR_ENUM(ChangeKind, Other, Upgrade, Rescale);

struct EndedChange {
  std::uint64_t id = 0;
  std::string what = {};
  std::int64_t asked_ms = 0;
  std::int64_t ended_ms = 0;
  std::string undone = {};                    // why it came to nothing; empty: it is done
  std::optional<std::int64_t> pause_ms = {};  // how long the job stood still; not known when the leader was lost meanwhile
  std::uint64_t moved_bytes = 0;         // state that its tasks took over
  std::string token = {};
  std::vector<std::string> stages = {};
  std::vector<std::string> notes = {};
  std::vector<api::Note> details = {};
  std::string author = {};
  ChangeKind kind = ChangeKind::Other;
  std::string public_what = {};     // as in PlanStep
  SharedErrorDetails failure = {};  // of the task whose failure has undone it

  friend bool operator==(const EndedChange&, const EndedChange&) = default;
};

/// The last upgrade, for as long as a failure of the job takes it back.
struct Probation {
  std::uint64_t change = 0;
  std::int64_t until_ms = 0;
  PlanStep back;  // with all options that the old code had

  friend bool operator==(const Probation&, const Probation&) = default;
};

}  // namespace weir
