@0xd4950d8e7e2b49ad;
# What a cluster never forgets, in its log and in snapshots of it; cluster_state.hpp tells what the fields mean.
# Fields are only ever added, and enumerators and commands only at the end: another Weir may read what this one wrote.

using Cxx = import "/capnp/c++.capnp";
$Cxx.namespace("weir::wire::schema");

struct Command {
  union {
    submit @0 :Submit;
    beginAttempt @1 :BeginAttempt;
    commitCheckpoint @2 :CommitCheckpoint;
    wish @3 :Wish;
    endJob @4 :EndJob;
    forgetJob @5 :UInt64;
    admitNode @6 :Node;
    forgetNode @7 :UInt64;
    takeSavepoint @8 :TakeSavepoint;
    savepointTaken @9 :SavepointTaken;
    changeJob @10 :ChangeJob;
    endChange @11 :EndChange;
    enterStage @12 :EnterStage;
    changeEntries @13 :List(EntryChange);
    dropObjects @14 :DropObjects;
    restoreCluster @15 :RestoreCluster;
    rewindJob @16 :RewindJob;
  }
}

struct DropObjects {
  changes @0 :List(EntryChange);
  jobs @1 :List(UInt64);
}

struct RestoreCluster {
  nextJob @0 :UInt64;
  jobs @1 :List(Job);
  changes @2 :List(EntryChange);
}

struct RewindJob {
  job @0 :Job;
  lost @1 :UInt64;
  wish @2 :JobWish;
}

struct Submit {
  spec @0 :JobSpec;
  token @1 :Text;
  submittedMs @2 :Int64;
}

struct BeginAttempt {
  job @0 :UInt64;
  attempt @1 :UInt64;
  slots @2 :List(UInt64);
  checkpointsUsed @3 :UInt64;
  change @4 :UInt64;
}

struct CommitCheckpoint {
  job @0 :UInt64;
  manifest @1 :Data;           # as manifest.capnp has it
  last @2 :Bool;               # the job ends with it
  pauseMs @3 :Int64 = -1;      # negative: none is known
  movedBytes @4 :Int64 = -1;   # likewise
}

struct Wish {
  job @0 :UInt64;
  wish @1 :JobWish;
  savepoint @2 :Text;
}

struct ChangeJob {
  job @0 :UInt64;
  what @1 :Text;
  step @2 :Data;               # as job_change.capnp has it
  askedMs @3 :Int64;
  alone @4 :Bool;              # refused while another is under way
  pauseMs @5 :Int64;
  token @6 :Text;
}

struct EndChange {
  job @0 :UInt64;
  change @1 :UInt64;
  why @2 :Text;
  endedMs @3 :Int64;
  waiting @4 :Bool;            # of a change that is not under way
  failure @5 :Data;            # ErrorDetails, by field name; absent unless a task has failed
}

struct EnterStage {
  job @0 :UInt64;
  change @1 :UInt64;
  stage @2 :Text;
}

struct EndJob {
  job @0 :UInt64;
  attempt @1 :UInt64;
  outcome @2 :Outcome;
  endedMs @3 :Int64;
  totals @4 :Totals;
}

struct TakeSavepoint {
  job @0 :UInt64;
  directory @1 :Text;
}

struct SavepointTaken {
  job @0 :UInt64;
  directory @1 :Text;
  error @2 :Text;
}

struct ClusterState {
  nextJob @0 :UInt64;
  jobs @1 :List(Job);
  nodes @2 :List(Node);
  entries @3 :Entries;
}

struct Entries {
  revision @0 :UInt64;
  entries @1 :List(Entry);
}

struct Entry {
  kind @0 :Text;
  name @1 :Text;
  value @2 :Text;
  version @3 :UInt64;
}

struct EntryChange {
  kind @0 :Text;
  name @1 :Text;
  value @2 :Text;              # null: the entry is erased
  expected @3 :Int64 = -1;     # negative: any version
}

struct Job {
  id @0 :UInt64;
  spec @1 :JobSpec;
  token @2 :Text;
  submittedMs @3 :Int64;
  wish @4 :JobWish;
  savepoint @5 :Text;
  attempt @6 :UInt64;
  slots @7 :List(UInt64);
  checkpointsUsed @8 :UInt64;
  manifests @9 :List(Data);    # as manifest.capnp has them, newest first
  ending @10 :UInt64;
  outcome @11 :Outcome;        # null while it runs
  endedMs @12 :Int64;
  totals @13 :Totals;
  liveSavepoint @14 :LiveSavepoint;  # null: none was wanted yet
  plan @15 :Data;              # this and what follows as job_change.capnp has it; null: as the spec says
  pending @16 :List(Data);
  changes @17 :List(Data);     # newest first
  changedAttempts @18 :UInt64;
  probation @19 :Data;         # null: none
}

struct LiveSavepoint {
  directory @0 :Text;
  manifest @1 :Data;           # as manifest.capnp has it; null: there is none
  over @2 :Bool;
  error @3 :Text;
}

struct Totals {
  recordsRead @0 :UInt64;
  recordsWritten @1 :UInt64;
  recordsLate @2 :List(Late);
}

struct Late {
  operator @0 :Text;
  records @1 :UInt64;
}

struct JobSpec {
  name @0 :Text;
  bundle @1 :Text;
  options @2 :List(Option);
  parallelism @3 :UInt32;
  keyGroups @4 :UInt32;
  checkpointIntervalMs @5 :Int64 = -1;  # negative: none
  restart @6 :Restart;
  alignmentLimitMs @7 :Int64;
  retained @8 :UInt32;
  replication @9 :UInt32;
  fromSavepoint @10 :Text;
  writes @11 :List(Text);
  dropState @12 :List(Text);
  moved @13 :List(Option);     # from name to value
  replicationFollowsQuorum @14 :Bool;
  adaptiveCheckpoints @15 :Bool;
}

struct Option {
  name @0 :Text;
  value @1 :Text;
}

struct Restart {
  attempts @0 :UInt32;
  inVain @1 :UInt32;
  firstDelayMs @2 :Int64;
  longestDelayMs @3 :Int64;
  factor @4 :Float64;
  forgetAfterMs @5 :Int64;
}

enum JobWish {
  run @0;
  stop @1;
  savepoint @2;
  cancel @3;
}

struct Outcome {
  state @0 :OutcomeState;
  message @1 :Text;
  restoredFrom @2 :UInt64;
  endedWith @3 :UInt64;
  details @4 :Data;  # the ErrorDetails of a failure, as wire::encode writes them; null before release 0.22
}

enum OutcomeState {
  finished @0;
  stopped @1;
  failed @2;
}

struct Node {
  id @0 :UInt64;
  name @1 :Text;
  address @2 :Text;
  http @3 :Text;
  role @4 :NodeRole;
}

enum NodeRole {
  eligible @0;
  workerOnly @1;
}
