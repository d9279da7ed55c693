#include "e2e/random_changes.hpp"

#include "support/effort.hpp"

using weir::testing::RandomChanges;

TEST_CASE("after random changes in a row, and kills in three more, the output is what it is undisturbed") {
  RandomChanges job;
  job.undisturbed(weir::testing::effort<int>(8, 20));
  job.with_kill(RandomChanges::Victim::Worker, "preparing");
  job.with_kill(RandomChanges::Victim::Leader, "copying");
  job.with_kill(RandomChanges::Victim::Follower, "switching");
  job.finish();
}
