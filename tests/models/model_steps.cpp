// weir::predict, step by step. models_test.py runs this in a folder where N.onnx gives N times x, wholeN.onnx the same as an integer,
// short.onnx has results only for 0 and 1, and sign.onnx tells the sign of the last of three numbers.
#define DOCTEST_CONFIG_IMPLEMENT_WITH_MAIN
#include <doctest/doctest.h>

#include <filesystem>
#include <set>

#include <weir/operators/model_comparison.hpp>
#include <weir/operators/model_table.hpp>
#include <weir/operators/predict.hpp>
#include <weir/testing/harness.hpp>

namespace {

struct Question {
  std::optional<double> x;
};
WEIR_RECORD(Question, x);

struct Answer {
  double y = 0;
};
WEIR_RECORD(Answer, y);

struct Job {
  explicit Job(const weir::ModelOptions& model = {.path = "{version}.onnx"}, std::uint32_t parallelism = 3)
      : harness(parallelism),
        questions(harness.input<Question>()),
        versions(harness.input<weir::ModelVersion>()),
        answers(harness.output(weir::predict<Answer>("times", questions.rebalance(), std::identity(), {model, versions}))) {}

  /// "version: y", which all tasks must agree on.
  std::string ask(std::optional<double> x = 1) const {
    std::set<std::string> said;
    for (int i = 0; i < 12; ++i) questions.push({x});
    for (const auto& answer : answers.await(12))
      said.insert(answer.version + ": " + (answer.prediction ? std::to_string(static_cast<int>(answer.prediction->y)) : "none"));
    REQUIRE(said.size() == 1);
    return *said.begin();
  }
  std::string after(weir::ModelVersion order) const {
    versions.push(std::move(order));
    return ask();
  }

  weir::Harness harness;
  weir::Harness::Input<Question> questions;
  weir::Harness::Input<weir::ModelVersion> versions;
  weir::Harness::Output<weir::Predicted<Question, Answer>> answers;
};

void copy_model(const char* from, const char* to) {
  std::filesystem::copy_file(from, to, std::filesystem::copy_options::overwrite_existing);
}

TEST_CASE("a version runs in the shadow, takes over and is taken back") {
  const Job job;
  CHECK(job.ask() == "1: 1");
  CHECK(job.ask(std::nullopt) == "1: none");
  CHECK(job.after({.version = "2", .action = "shadow"}) == "1: 1");
  CHECK(job.after({.version = "2"}) == "2: 2");
  CHECK(job.after({.version = "by path", .path = "3.onnx"}) == "by path: 3");
  CHECK(job.after({.version = "by bytes", .model = weir::read_model_file("4.onnx")}) == "by bytes: 4");
  CHECK(job.after({.action = "rollback"}) == "by path: 3");
  CHECK(job.after({.action = "ROLLBACK"}) == "2: 2");
  CHECK(job.after({.action = "rollback"}) == "2: 2");  // three were kept
  CHECK(job.after({.path = "5.onnx"}).substr(8) == ": 5");
}

TEST_CASE("a bad version changes nothing") {
  const Job job;
  const std::vector<weir::ModelVersion> bad = {{},
                                               {.version = "9"},
                                               {.version = "1", .path = "2.onnx"},
                                               {.version = "2", .action = "launch"},
                                               {.version = "2", .path = "2.onnx", .model = "both"},
                                               {.version = "2", .path = "sign.onnx"},
                                               {.version = "2", .model = "no model"},
                                               {.version = "2", .model = "no model", .action = "shadow"}};
  for (const weir::ModelVersion& order : bad) CHECK(job.after(order) == "1: 1");
  CHECK(job.after({.version = "2"}) == "2: 2");
}

TEST_CASE("the version before scores what a new one fails on") {
  const Job job;
  CHECK(job.after({.version = "short", .path = "short.onnx", .action = "shadow"}) == "1: 1");
  CHECK(job.ask(5) == "1: 5");
  CHECK(job.after({.version = "short"}) == "short: 8");
  CHECK(job.ask(5) == "1: 5");
}

struct Small {
  std::int8_t y = 0;
};
WEIR_RECORD(Small, y);

TEST_CASE("a result that its field cannot hold is a failure of the version") {
  weir::Harness job;
  const auto questions = job.input<Question>();
  const auto versions = job.input<weir::ModelVersion>();
  const auto answers = job.output(weir::predict<Small>("whole", questions, std::identity(), {{.path = "whole{version}.onnx"}, versions}));
  versions.push({.version = "100"});
  for (const double x : {1, 2}) questions.push({x});
  const auto got = answers.take();
  CHECK(got.at(0).version == "100");
  CHECK(got.at(1).version == "1");
  CHECK_THROWS_WITH(questions.push({200}), doctest::Contains("version 100 (whole100.onnx) fails: a field cannot hold"));
}

TEST_CASE("versions are restored at any parallelism, without their files") {
  for (const std::uint32_t parallelism : {1U, 3U, 7U}) {
    copy_model("1.onnx", "gone.onnx");
    Job job({.path = "gone.onnx"});
    CHECK(job.after({.version = "2"}) == "1: 1");  // the file still holds version 1
    copy_model("2.onnx", "gone.onnx");
    CHECK(job.after({.version = "2"}) == "2: 2");
    copy_model("3.onnx", "gone.onnx");
    CHECK(job.after({.version = "3", .action = "shadow"}) == "2: 2");
    const auto saved = job.harness.snapshot();
    std::filesystem::remove("gone.onnx");
    job.harness.restore(saved, parallelism);
    job.harness.restore(job.harness.snapshot(), 2);
    CHECK(job.ask() == "2: 2");
    CHECK(job.after({.action = "rollback"}) == "1: 1");
    CHECK(job.after({.version = "3"}) == "3: 3");
  }
}

TEST_CASE("a job that names another version or path begins with that") {
  Job before;
  CHECK(before.after({.version = "2"}) == "2: 2");
  const auto saved = before.harness.snapshot();
  Job renumbered({.path = "{version}.onnx", .version = 4});
  renumbered.harness.restore(saved);
  CHECK(renumbered.ask() == "4: 4");
  CHECK(renumbered.after({.action = "rollback"}) == "2: 2");
  Job moved({.path = "5.onnx"});
  moved.harness.restore(saved);
  CHECK(moved.ask() == "1: 5");
}

TEST_CASE("a command is followed once, and again when its file is mended") {
  const weir::ModelCommands commands;
  Job job({.path = "{version}.onnx", .commands = commands});
  CHECK(job.ask() == "1: 1");
  commands.version.set(2);
  CHECK(job.ask() == "2: 2");
  CHECK(job.after({.version = "3"}) == "3: 3");
  job.harness.restore(job.harness.snapshot(), 2);
  CHECK(job.ask() == "3: 3");
  commands.version.set(6);
  CHECK(job.ask() == "3: 3");
  copy_model("5.onnx", "6.onnx");
  job.harness.advance_clock(weir::Duration(1000));
  CHECK(job.ask() == "6: 5");
  std::filesystem::remove("6.onnx");
}

TEST_CASE("a silent stream of versions holds no watermark back") {
  Job job({.path = "1.onnx"}, 1);
  job.questions.advance_watermark(weir::EventTime{1000});
  CHECK(job.answers.watermark() == weir::EventTime{1000});
  job.harness.restore(job.harness.snapshot());
  CHECK(job.after({.version = "2", .path = "2.onnx"}) == "2: 2");
  job.questions.advance_watermark(weir::EventTime{2000});
  CHECK(job.answers.watermark() == weir::EventTime{2000});
}

struct Numbers {
  int first = 0;
  std::vector<std::optional<float>> others;
};
WEIR_RECORD(Numbers, first, others);

struct Sign {
  std::string label;
  std::map<std::string, float> chances;
};
WEIR_RECORD(Sign, label, chances);

TEST_CASE("fields may be lists, texts and maps, and records keep their times") {
  weir::Harness job;
  const auto numbers = job.input<float>();
  const auto features_of = [](float number) { return Numbers{1, {number == 0 ? std::nullopt : std::optional(2.0F), number}}; };
  const auto signs = job.output(weir::predict<Sign>("sign", numbers, features_of, {.model = {.path = "sign.onnx"}}));
  for (const float number : {-3.0F, 0.0F, 3.0F}) numbers.push(number, weir::EventTime{7});
  const auto got = signs.take_timed();
  REQUIRE(got.size() == 3);
  CHECK(got[0].first.prediction.value_or(Sign()).label == "down");
  CHECK_FALSE(got[1].first.prediction);
  CHECK(got[2].first.record == 3);
  CHECK(got[2].first.prediction.value_or(Sign()).chances == std::map<std::string, float>{{"down", 0}, {"up", 1}});
  CHECK(got[2].second == weir::EventTime{7});
}

TEST_CASE("an incremental checkpoint has only the models that are new") {
  weir::ModelShelf shelf({});
  weir::ModelTable table;
  const auto chunks = [&](weir::SnapshotMode mode) {
    int count = 0;
    table.freeze(mode);
    while (!table.write_some(1, [&](const weir::StateChunk&) { ++count; })) {}
    return count;
  };
  const weir::SharedModelPtr large = shelf.share(std::string(1'200'000, 'a'));
  table.hold({large});
  CHECK(chunks(weir::SnapshotMode::Full) == 3);
  CHECK(chunks(weir::SnapshotMode::Delta) == 0);
  table.hold({large, shelf.share("small")});
  CHECK(chunks(weir::SnapshotMode::Delta) == 1);
  CHECK(chunks(weir::SnapshotMode::Full) == 4);
}

TEST_CASE("rows disagree beyond the tolerance, and where only one version scores them") {
  const auto scores = [](std::vector<std::uint32_t> rows, std::vector<double> reals) {
    weir::ModelScores made{std::move(rows), std::vector<weir::ModelValues>(1)};
    made.columns[0].reals = std::move(reals);
    return made;
  };
  weir::ModelComparison comparison{.tolerance = 0.1};
  comparison.add(scores({0, 1, 2, 3}, {0.5, 0.5, 100, 1}), scores({0, 1, 2, 5}, {0.55, 0.7, 105, 1}));
  CHECK(comparison.rows == 5);
  CHECK(comparison.disagreements == 3);
  CHECK(comparison.largest_difference == 5);
}

}  // namespace
