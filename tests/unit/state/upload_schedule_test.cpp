// When checkpoints are uploaded.
#include <doctest/doctest.h>

#include <weir/state/upload_schedule.hpp>

using namespace weir;

TEST_CASE("checkpoints during an upload are due after a pause, unless something waits for them") {
  UploadSchedule schedule;
  schedule.on_checkpoint({10});
  schedule.begin();
  schedule.on_selected();
  for (const std::int64_t completed_ms : {20, 30}) schedule.on_checkpoint({completed_ms});
  schedule.request();
  CHECK(schedule.behind_since_ms({{50}, 1050}) == 1010);
  schedule.on_committed();
  schedule.succeed({100}, 50'000'000);
  CHECK(schedule.behind_since_ms({{100}, 1100}) == 1020);
  CHECK(schedule.behind_since_ms({{100}, 9100}) == 9020);
  CHECK(schedule.is_due());
  CHECK(schedule.delay({600}, UploadSchedule::Pacing::On).count() == 1500);
  CHECK(schedule.delay({600}, UploadSchedule::Pacing::Off).count() == 0);
}

TEST_CASE("a failed upload is retried after a growing delay, even if something waits for it") {
  UploadSchedule schedule({.retry_step = Duration(100), .max_retry = Duration(250)});
  for (const std::int64_t delay_ms : {100, 200, 250, 250}) {
    schedule.begin();
    schedule.fail({0});
    CHECK(schedule.is_due());
    CHECK(schedule.delay({0}, UploadSchedule::Pacing::Off).count() == delay_ms);
  }
  schedule.begin();
  schedule.succeed({0}, 0);
  CHECK_FALSE(schedule.is_due());
  CHECK(schedule.consecutive_failures() == 0);
}
