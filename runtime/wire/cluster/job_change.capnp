@0xa3f1c86e5d0b9274;
# Plans of jobs and what was changed about them, as cluster_state.capnp keeps them; job_change.hpp tells what the fields mean.
# Fields are only ever added.

using Cxx = import "/capnp/c++.capnp";
$Cxx.namespace("weir::wire::schema");

struct JobPlan {
  bundle @0 :Text;
  options @1 :List(Setting);
  dropState @2 :List(Text);
  parallelism @3 :UInt32;
  operators @4 :List(Number);
  places @5 :List(Place);
  limits @6 :List(Number);
  paused @7 :List(Text);
  checkpointIntervalMs @8 :Int64 = -1;  # negative: none
  alignmentLimitMs @9 :Int64;
  writes @10 :List(Text);
  cuts @11 :List(Cuts);
  branches @12 :List(Setting);
  autoscale @13 :UInt32;
  adaptiveCheckpoints @14 :Bool;
}

struct PlanStep {
  bundle @0 :Text;
  options @1 :List(Setting);    # without a value: taken away
  dropState @2 :List(Text);
  parallelism @3 :UInt32;      # 0: stays
  operators @4 :List(Number);
  places @5 :List(Place);
  anew @6 :Bool;               # its slots are spread anew
  limits @7 :List(Number);     # below 0: none any more
  paused @8 :List(Number);     # 0: it goes on
  checkpointIntervalMs @9 :Int64 = -1;  # negative: stays
  alignmentLimitMs @10 :Int64 = -1;
  writes @11 :List(Text);
  optionsAnew @12 :Bool;       # read by code that starts
  vacate @13 :Bool;
  cuts @14 :List(Cuts);
  branches @15 :List(Setting);  # without a value: detached
  autoscale @16 :Int64 = -1;    # negative: stays
  shadowMs @17 :Int64 = -1;     # negative: none
  probationMs @18 :Int64 = -1;  # negative: none
  added @19 :List(Text);
  notes @20 :List(Text);
  revives @21 :Bool;
  fields @22 :Data;             # a ChangeFields message; null: it was written by protocol 5
}

struct Probation {
  change @0 :UInt64;
  untilMs @1 :Int64;
  back @2 :PlanStep;
}

struct Cuts {
  name @0 :Text;
  groups @1 :List(UInt32);
}

struct Number {
  name @0 :Text;
  value @1 :Float64;
}

struct Place {
  slot @0 :UInt32;
  node @1 :UInt64;
}

struct PendingChange {
  id @0 :UInt64;
  what @1 :Text;
  step @2 :PlanStep;
  askedMs @3 :Int64;
  attempt @4 :UInt64;
  token @5 :Text;
  stages @6 :List(Text);
}

struct EndedChange {
  id @0 :UInt64;
  what @1 :Text;
  askedMs @2 :Int64;
  endedMs @3 :Int64;
  undone @4 :Text;
  pauseMs @5 :Int64 = -1;      # negative: not known
  movedBytes @6 :UInt64;
  token @7 :Text;
  stages @8 :List(Text);
  notes @9 :List(Text);
  fields @10 :Data;            # as in PlanStep
}

struct Setting {
  name @0 :Text;
  value @1 :Text;
}
