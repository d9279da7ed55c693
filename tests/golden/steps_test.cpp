// Golden files in which time moves step by step, with two inputs, a and b. Each is run at parallelism 1, 2 and 8, and once more with a
// restore at another parallelism behind every step. What must have come out by then, and not before, stands behind a step:
//
//   # a sentence: what it shows
//   pipeline NAME                  of this file
//   a key value seconds            a record, which brings no watermark
//   a watermark seconds            or: idle, end
//   clock seconds                  processing time moves on by so much
//   > line                         in any order
#include <doctest/doctest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>

#include <weir/testing/harness.hpp>

#include "pipelines.hpp"
#include "support/build_paths.hpp"

using namespace weir;
using golden::Sample;

namespace {

using Lines = Stream<std::string>;
using Build = Lines (*)(const Stream<Sample>& a, const Stream<Sample>& b);

std::string text(EventTime time) { return std::to_string(time.ms / 1000); }

std::string line(const std::string& key, const Window& window, std::int64_t value) {
  return key + " [" + text(window.start) + "," + text(window.end) + ") " + std::to_string(value);
}

Lines window_count(const Stream<Sample>& a, const Stream<Sample>& b) {
  const auto counts = a.merge(b).key_by(&Sample::key).window(tumbling(10s)).aggregate("count", count(), line);
  return counts.merge(counts.late.map([](const Sample& sample) { return "late " + sample.key; }));
}

/// Counts per key, and then of all keys.
Lines two_windows(const Stream<Sample>& a, const Stream<Sample>& b) {
  return a.merge(b)
      .key_by(&Sample::key)
      .window(tumbling(10s))
      .aggregate("per key", count(), [](const std::string&, const Window&, std::int64_t number) { return number; })
      .window_all(tumbling(20s))
      .aggregate("all", sum([](std::int64_t number) { return number; }),
                 [](const auto&, const Window& window, std::int64_t number) { return line("all", window, number); });
}

Lines pairs(const Stream<Sample>& a, const Stream<Sample>& b) {
  const auto side = [](const Sample* sample) { return sample ? sample->key + std::to_string(sample->value) : "none"; };
  return a.key_by(&Sample::key)
      .interval_join("pairs", b.key_by(&Sample::key), {.lower = -5s, .upper = 5s}, JoinKind::Full,
                     [side](const Sample* left, const Sample* right) { return side(left) + " " + side(right); });
}

/// Passes a record on after a second of the clock.
struct Later {
  using Out = Sample;
  List<Sample> waiting;
  void open(KeyedState& state) { waiting = state.list<Sample>("waiting"); }
  void process(const Sample& sample, auto& context) {
    waiting.add(sample);
    context.timers().after(1s);
  }
  void on_timer(const Timer&, auto& context) {
    waiting.for_each([&](const Sample& sample) { context.emit(sample); });
    waiting.clear();
  }
};

Lines after_a_while(const Stream<Sample>& a, const Stream<Sample>& b) {
  const auto later = a.key_by(&Sample::key).process("later", Later{});
  return later.map([](const Sample& sample) { return sample.key + " came"; })
      .merge(later.merge(b)
                 .filter([](const Sample& sample) { return sample.key != "x"; })
                 .key_by(&Sample::key)
                 .window(tumbling(10s))
                 .aggregate("count", count(), line));
}

/// The newest row of each key of b, which changes, beside each record of a.
struct Price {
  using Out = std::string;
  Value<std::int64_t> price;
  void open(KeyedState& state) { price = state.value<std::int64_t>("price"); }
  void on_first(const Sample& order, auto& context) {
    context.emit(order.key + " " + std::to_string(order.value) + " at " + (price ? std::to_string(*price) : "no price"));
  }
  void on_second(const Sample& changed, auto&) {
    if (changed.value == 0) price.clear();
    else price.set(changed.value);
  }
};

Lines prices(const Stream<Sample>& a, const Stream<Sample>& b) {
  return a.key_by(&Sample::key).connect(b.key_by(&Sample::key)).process("price", Price{});
}

const std::map<std::string, Build> kPipelines = {
    {"window_count", window_count}, {"two_windows", two_windows}, {"pairs", pairs}, {"after_a_while", after_a_while}, {"prices", prices}};

/// Lines in order, as one text: what differs is then shown.
std::string joined(std::vector<std::string> lines) {
  std::ranges::sort(lines);
  std::string all;
  for (const std::string& line : lines) all += line + "\n";
  return all;
}

struct Step {
  std::string said;
  std::vector<std::string> expected;
};

struct Steps {
  std::string title;
  std::string pipeline;
  std::vector<Step> steps;
};

Steps read_steps(const std::filesystem::path& path) {
  Steps file;
  std::ifstream in(path);
  for (std::string row; std::getline(in, row);) {
    if (row.empty()) continue;
    if (row.starts_with("# ")) file.title += row.substr(2);
    else if (row.starts_with("pipeline ")) file.pipeline = row.substr(9);
    else if (row.starts_with("> ")) file.steps.back().expected.push_back(row.substr(2));
    else file.steps.push_back({row, {}});
  }
  return file;
}

EventTime seconds(std::istream& words) {
  std::int64_t number = 0;
  REQUIRE(static_cast<bool>(words >> number));
  return {number * 1000};
}

void take_step(const std::string& said, Harness& job, const Harness::Input<Sample>& a, const Harness::Input<Sample>& b) {
  std::istringstream words(said);
  std::string who;
  std::string what;
  words >> who;
  if (who == "clock") return job.advance_clock(Duration(seconds(words).ms));
  REQUIRE((who == "a" || who == "b"));
  const Harness::Input<Sample>& input = who == "a" ? a : b;
  words >> what;
  if (what == "watermark") return input.advance_watermark(seconds(words));
  if (what == "idle") return input.idle();
  if (what == "end") return input.end();
  Sample sample{what, 0, {}};
  words >> sample.value;
  sample.at = seconds(words);
  input.push(sample, sample.at);
}

void play(const Steps& file, std::uint32_t parallelism, bool restoring) {
  Harness job(parallelism);
  const auto a = job.input<Sample>();
  const auto b = job.input<Sample>();
  const auto lines = job.output(kPipelines.at(file.pipeline)(a, b));
  bool ended = false;
  for (std::size_t i = 0; i < file.steps.size(); ++i) {
    const Step& step = file.steps[i];
    CAPTURE(i);
    CAPTURE(step.said);
    take_step(step.said, job, a, b);
    CHECK(joined(lines.take()) == joined(step.expected));
    ended |= step.said.ends_with(" end");
    if (restoring && !ended) job.restore(job.snapshot(), 1 + static_cast<std::uint32_t>(i * 3 % 8));
  }
}

}  // namespace

TEST_CASE("every golden file of steps comes out the same at any parallelism, and through restores") {
  std::size_t files = 0;
  for (const auto& entry : std::filesystem::directory_iterator(std::filesystem::path(testing::source_dir()) / "tests/golden/steps")) {
    const Steps file = read_steps(entry.path());
    CAPTURE(entry.path().filename());
    CAPTURE(file.title);
    REQUIRE(kPipelines.contains(file.pipeline));
    ++files;
    for (const std::uint32_t parallelism : {1U, 2U, 8U}) {
      CAPTURE(parallelism);
      play(file, parallelism, false);
    }
    play(file, 1, true);
  }
  CHECK(files >= kPipelines.size());
}
