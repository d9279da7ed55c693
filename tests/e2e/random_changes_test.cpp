#include "e2e/random_changes.hpp"

using weir::testing::RandomChanges;

TEST_CASE("after 20 random changes in a row, and kills in three more, the output is what it is undisturbed") {
  RandomChanges job;
  job.undisturbed(20);
  job.with_kill(RandomChanges::Victim::Worker, "preparing");
  job.with_kill(RandomChanges::Victim::Leader, "copying");
  job.with_kill(RandomChanges::Victim::Follower, "switching");
  job.finish();
}
