// The demos on real servers check their own results.
#include <doctest/doctest.h>

#include "kafka/broker.hpp"
#include "support/build_paths.hpp"

using namespace weir::testing;

TEST_CASE("the demos with Kafka and PostgreSQL end with exact results") {
  WEIR_NEEDS_BROKER();
  for (const char* demo : {"--kafka", "--changes"}) {
    const TemporaryDirectory directory;
    Process script("/bin/bash", {source_dir() + "/deploy/demo-servers", demo, bin_dir()}, directory / "printed");
    CHECK_MESSAGE(script.wait_for(std::chrono::minutes(5)) == 0, content_of(directory / "printed"));
  }
}
