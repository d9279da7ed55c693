// Late records and a job's own metrics are seen wherever one looks: what its program prints and writes, the cluster's command line, its
// HTTP API and Prometheus.
#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <thread>

#include <nlohmann/json.hpp>

#include <weir/node/api_types.hpp>

#include "support/build_paths.hpp"
#include "support/daemons.hpp"
#include "support/http_wire.hpp"
#include "support/loopback_port.hpp"
#include "support/process.hpp"
#include "support/prometheus_parser.hpp"
#include "support/temporary_directory.hpp"

using namespace weir;
using namespace weir::testing;
using Labels = std::map<std::string, std::string>;

namespace {

constexpr std::chrono::seconds kPatience(120);  // bounds a hung run; no test waits for it to pass
const std::string kHint = "read its .late, or wait longer, with a window's .allowed_lateness or event_time's .out_of_orderness";

/// The sum of all samples that have these labels.
double sum_of(const std::map<std::string, MetricFamily>& families, const std::string& family, const std::string& name,
              const Labels& labels) {
  double sum = 0;
  if (!families.contains(family)) return sum;
  for (const MetricSample& sample : families.at(family).samples) {
    const auto has = [&](const auto& label) {
      return sample.labels.contains(label.first) && sample.labels.at(label.first) == label.second;
    };
    if (sample.name == name && std::ranges::all_of(labels, has)) sum += sample.value;
  }
  return sum;
}

}  // namespace

TEST_CASE("a program warns of late records also when it is quiet, and writes its metrics with its figures") {
  const TemporaryDirectory directory;
  const auto run = [&](std::vector<std::string> words) {
    words.insert(words.end(), {"--count", "1000", "--rate", "1000", "--parallelism", "2", "--output", directory / "out.csv", "--stats",
                               directory / "stats.json"});
    testing::Process program(std::filesystem::path(bin_dir()) / "own_metrics", words, directory / "printed");
    REQUIRE(program.wait_for(kPatience) == 0);
    return content_of(directory / "printed");
  };
  // How many there are depends on how many numbers come at a time.
  const std::string warning = " late records of 'by \"ten\"' were dropped: " + kHint + "\n";
  const std::string quiet = run({"--quiet"});
  CHECK_MESSAGE((quiet.starts_with("own_metrics: warning: ") && quiet.ends_with(warning)), quiet);
  CHECK(std::ranges::count(quiet, '\n') == 1);
  const std::string printed = run({});
  CHECK_MESSAGE(printed.find("own_metrics: look: odd 500, latest ") != printed.npos, printed);
  CHECK_MESSAGE(printed.find(", last_digit 1000 values with a mean of 4.5") != printed.npos, printed);
  CHECK_MESSAGE(printed.find(warning) != printed.npos, printed);

  const auto stats = nlohmann::json::parse(content_of(directory / "stats.json"));
  CHECK(stats.at("records_dropped") == 0);
  const auto& operators = stats.at("operators");
  REQUIRE(operators.size() == 2);
  CHECK(operators[0].at("name") == "look");
  CHECK(operators[0].at("metrics")[0] == nlohmann::json{{"name", "odd"}, {"kind", "counter"}, {"count", 500}});
  CHECK(operators[1].at("name") == "by \"ten\"");
  CHECK(operators[1].at("records_late") > 1);
}

TEST_CASE("a cluster shows late records and a job's metrics by operator, in Prometheus' form too, and late ones when the job has ended") {
  const TemporaryDirectory directory;
  const std::uint16_t port = free_port();
  Daemons nodes(directory / "cluster", {DaemonSetup{.http = "127.0.0.1:" + std::to_string(port)}}, {"--slots", "2"});
  const std::uint64_t job = nodes.submit("own_metrics", {"--set", "count=1000000000", "--set", "rate=20000", "--set",
                                                         "output=" + (directory / "out.csv").string(), "--parallelism", "2"});
  const Labels look{{"job", std::to_string(job)}, {"job_name", "own_metrics"}, {"operator", "look"}};
  const Labels window{{"operator", "by \"ten\""}};
  for (const auto end = std::chrono::steady_clock::now() + kPatience;; std::this_thread::sleep_for(std::chrono::milliseconds(50))) {
    const auto families = parse_metrics(exchange(port, {.path = "/metrics"}).body);
    const auto has = [&](const std::string& family, const std::string& name, const Labels& labels) {
      return sum_of(families, family, name, labels) > 0;
    };
    const bool all = has("weir_operator_records_late_total", "weir_operator_records_late_total", window) &&
                     has("weir_counter_odd_total", "weir_counter_odd_total", look) && has("weir_gauge_latest", "weir_gauge_latest", look) &&
                     has("weir_histogram_last_digit", "weir_histogram_last_digit_bucket", {{"operator", "look"}, {"le", "4"}});
    if (all) {
      CHECK(sum_of(families, "weir_task_records_dropped_total", "weir_task_records_dropped_total", {}) == 0);
      break;
    }
    REQUIRE(std::chrono::steady_clock::now() < end);
  }

  const std::string id = std::to_string(job);
  const auto running = api::from_json<api::JobInfo>(exchange(port, {.path = "/api/v1/jobs/" + id}).body).or_throw();
  REQUIRE(running.operators.size() == 2);
  CHECK(running.operators[0].metrics.size() == 4);  // a gauge for each task
  CHECK(running.operators[1].records_late.value_or(0) > 0);
  testing::Process command(std::filesystem::path(bin_dir()) / "weir", {"job", id, "--node", "127.0.0.1:" + std::to_string(port)},
                           directory / "shown");
  REQUIRE(command.wait_for(kPatience) == 0);
  const std::string shown = content_of(directory / "shown");
  CHECK_MESSAGE(shown.find("late records of 'by \"ten\"' were dropped: in SQL, ") != shown.npos, shown);
  CHECK_MESSAGE(shown.find("; in C++, " + kHint + "\n") != shown.npos, shown);
  CHECK_MESSAGE(shown.find("\nmetrics         look: odd ") != shown.npos, shown);

  nodes.ask({"stop", id});
  CHECK(nodes.await_end(job).status == "stopped");
  const auto ended = api::from_json<api::JobInfo>(nodes.ask({"job", id})).or_throw();
  REQUIRE(ended.operators.size() == 1);
  CHECK(ended.operators[0].name == "by \"ten\"");
  CHECK(ended.operators[0].records_late.value_or(0) > 0);
}
