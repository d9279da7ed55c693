#include "kafka/copy_run.hpp"

#include <algorithm>
#include <map>
#include <sstream>
#include <thread>

#include <doctest/doctest.h>

#include "support/build_paths.hpp"

namespace weir::testing {

std::vector<TestMessage> numbered(std::int64_t first, std::int64_t count, int partitions) {
  std::vector<TestMessage> messages;
  for (std::int64_t n = first; n < first + count; ++n) {
    messages.push_back({.value = "{\"n\":" + std::to_string(n) + ",\"at\":" + std::to_string(1'700'000'000'000 + n) + "}",
                        .partition = static_cast<std::int32_t>(n % partitions)});
  }
  return messages;
}

Process start_copy(const std::string& broker, const std::string& topic, const std::filesystem::path& directory,
                   const std::vector<std::string>& more) {
  std::vector<std::string> words{"--brokers", broker, "--topic", topic, "--output", (directory / "copied.csv").string(), "--quiet"};
  words.insert(words.end(), more.begin(), more.end());
  return Process(bin_dir() + "/kafka_copy", words, directory / "printed");
}

void check_copied(const std::filesystem::path& directory, std::int64_t count) {
  std::istringstream rows(content_of(directory / "copied.csv"));
  std::string row;
  std::getline(rows, row);  // the header
  std::vector<std::int64_t> numbers;
  std::map<std::int64_t, std::vector<std::int64_t>> counts;
  while (std::getline(rows, row)) {
    const std::int64_t n = std::stoll(row);
    numbers.push_back(n);
    counts[n % 10].push_back(std::stoll(row.substr(row.find(',') + 1)));
  }
  std::ranges::sort(numbers);
  CHECK(numbers.size() == static_cast<std::size_t>(count));
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    if (numbers[i] == static_cast<std::int64_t>(i)) continue;
    FAIL("the first number that is missing or there twice: ", std::min<std::int64_t>(numbers[i], static_cast<std::int64_t>(i)));
  }
  for (auto& [key, seen] : counts) {
    std::ranges::sort(seen);
    for (std::size_t i = 0; i < seen.size(); ++i) REQUIRE(seen[i] == static_cast<std::int64_t>(i + 1));
  }
}

void await_rows(const std::filesystem::path& directory, std::int64_t rows) {
  const auto until = std::chrono::steady_clock::now() + std::chrono::minutes(2);
  while (std::ranges::count(content_of(directory / "copied.csv"), '\n') <= rows) {  // there is a header, too
    REQUIRE_MESSAGE(std::chrono::steady_clock::now() < until, content_of(directory / "printed"));
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
}

}  // namespace weir::testing
