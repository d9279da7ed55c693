// The details of errors, as this release sends them and as they are recovered from the text of older ones.
#include <cerrno>

#include <doctest/doctest.h>

#include <weir/base/error_codes.hpp>
#include <weir/wire/legacy_errors.hpp>
#include <weir/wire/legacy_health.hpp>
#include <weir/wire/worker_messages.hpp>

using namespace weir;

TEST_CASE("the details of an older node's failure are recovered from its text") {
  const ErrorDetails disk = wire::legacy_failure_details("operator 'out' failed at 0:5: cannot write /data/.part-1: File too large");
  CHECK(disk.code == "disk_full");
  CHECK(disk.operator_name == "out");
  CHECK(disk.error_number == EFBIG);
  CHECK(disk.path == "/data/.part-1");
  CHECK(wire::legacy_failure_details("a (1/2) has not returned for 5 ms (operator 'a' was blocked)").operator_name == "a");
  CHECK(wire::legacy_failure_details("cannot cast 'File too large' to INT").code.empty());
  CHECK(wire::legacy_refusal_details("table 'a' is used by view 'b'").sqlstate == "2BP01");
  CHECK(wire::legacy_refusal_details("there is already a view 'a is used by b'").sqlstate == "42P07");
}

TEST_CASE("events and diagnoses are searched only if they come from an older leader") {
  api::EventInfo event{0, "change", "rebalance, key=secret"};
  CHECK(wire::legacy::public_text_of(event) == "rebalance, key=…");
  event = {.kind = "change", .text = "pause a=b", .public_text = ""};
  CHECK(wire::legacy::public_text_of(event) == "pause a=b");

  api::HealthInfo health{.sentence = "restarting: lost"};
  CHECK(wire::legacy::is_message_in_sentence(health, "lost"));
  health.message_in = "none";
  CHECK_FALSE(wire::legacy::is_message_in_sentence(health, "lost"));
}

TEST_CASE("the text of a failure is not parsed if the sender has details, even empty ones") {
  wire::TaskFailed failed{0, "parse", "", "std::bad_alloc"};
  const auto received = [&] { return wire::received_failure(wire::decode<wire::TaskFailed>(wire::encode(failed)).or_throw()); };
  CHECK(received().details.is(error_codes::kOutOfMemory));
  failed.details = ErrorDetails();
  CHECK(received().details->code.empty());
}
