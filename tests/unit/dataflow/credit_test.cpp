// How much a receiver lets its sender have under way.
#include <doctest/doctest.h>

#include <weir/dataflow/credit.hpp>

using namespace weir;

namespace {

constexpr std::int64_t kFast = 1'000;            // nanoseconds for a batch
constexpr std::int64_t kSlow = 10'000'000'000;

/// Takes `batches` batches of 64 records, each as soon as it may be sent. The most that were under way at once.
std::uint32_t most_issued(CreditWindow& window, int batches, std::int64_t spent_ns) {
  std::uint32_t most = 0;
  for (int i = 0; i < batches && window.issued() > 0; ++i) {
    window.consumed(64, spent_ns);
    most = std::max(most, window.issued());
  }
  return most;
}

}  // namespace

TEST_CASE("a window that may grow begins with what the sender has, and grows when batches are taken fast") {
  const CreditOptions options{.window = 8};
  CreditWindow local(options);
  CreditWindow remote(options, 32);
  CHECK(remote.issued() == 2);
  CHECK(most_issued(local, 100, kFast) == 8);
  CHECK(most_issued(remote, 100, kFast) == 32);
  CHECK(remote.window() == 32);
}

TEST_CASE("a window that may grow does not when batches are taken slowly") {
  CreditWindow remote({.window = 8}, 32);
  CHECK(most_issued(remote, 100, kSlow) == 2);
  CHECK(remote.window() == 2);
}

TEST_CASE("a fast channel has full batches after eight") {
  const CreditOptions options;
  CreditWindow window(options);
  std::uint32_t records = options.first_batch;
  for (int batch = 0; batch < 8; ++batch) records = window.consumed(records, kFast).batch_records;
  CHECK(records == options.batch_records);
  CHECK(window.window() == options.window);
}

TEST_CASE("the channels of a slow task share its time in flight") {
  constexpr std::uint32_t kChannels = 6;
  constexpr std::int64_t kRecordNs = 10'000'000;
  CreditWindow window({}, 8, kChannels);
  const std::uint32_t records = window.consumed(4, 4 * kRecordNs, {.most = 1}).batch_records;
  CHECK(kRecordNs * kChannels * window.window() * records <= 200'000'000);
}

TEST_CASE("a task that needs large batches asks for more while it gets only a share of each") {
  for (const std::uint32_t receivers : {1U, 2U, 6U}) {
    CreditWindow window({}, 8, receivers);
    std::uint32_t asked = 4;
    for (int batch = 0; batch < 20; ++batch) {
      asked = window.consumed(std::max(1U, asked / receivers), 1'000'000'000, {.least = 64, .most = 64}).batch_records;
    }
    CHECK(asked / receivers >= 32);
    CHECK(asked / receivers <= 128);
  }
}
