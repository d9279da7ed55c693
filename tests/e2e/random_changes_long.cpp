#include "e2e/random_changes.hpp"

using weir::testing::RandomChanges;

TEST_CASE("after 200 random changes in a row the output is what it is undisturbed") {
  RandomChanges job;
  job.undisturbed(200);
  job.finish();
}

TEST_CASE("a change ends in the old plan or the new one, whoever is killed in any of its states") {
  RandomChanges job;
  for (int round = 0; round < 4; ++round) {
    for (const auto victim : {RandomChanges::Victim::Worker, RandomChanges::Victim::Follower, RandomChanges::Victim::Leader}) {
      for (const std::string state : {"preparing", "copying", "switching", "settling"}) {
        CAPTURE(victim);
        CAPTURE(state);
        job.with_kill(victim, state);
      }
    }
  }
  job.finish();
}
