// Random files, read in tiny stretches by several threads, against the same files read row by row.
#include <doctest/doctest.h>

#include <random>

#include <weir/connectors/file_text.hpp>
#include <weir/connectors/read_ahead.hpp>

#include "support/seeds.hpp"
#include "unit/connectors/file_trials.hpp"

using namespace weir;
using namespace weir::testing;
using namespace weir::testing::file_trials;

namespace read_ahead_trial {

struct Note {
  std::int64_t number = 0;
  std::string text;
  EventTime at;
};
WEIR_RECORD(Note, number, text, at);

/// Quoted cells hold lines that look like rows, also with times that deserve a warning.
std::string csv_file(std::mt19937_64& random) {
  const std::array<const char*, 6> texts = {"plain", "\"two\nlines\"", "\"\n7,like a row,1713339000\n\"", "\"a \"\"b\"\"\n\"", "é", ""};
  const std::array<const char*, 5> faults = {"x,y,z", "", "1,\"open", ",,", "2,seconds,1713339000"};
  const auto faults_among = 5 + random() % 1000;
  std::string file = "number,text,at\n";
  for (int row = 0; row < 1500; ++row) {
    if (random() % faults_among == 0) file += faults[random() % faults.size()];
    else file += std::to_string(row) + ',' + texts[random() % texts.size()] + ",1713339000000";
    file += random() % 8 == 0 ? "\r\n" : "\n";
  }
  return file + (random() % 2 == 0 ? "9,last,1713339000000" : "");
}

std::string json_file(std::mt19937_64& random) {
  const std::array<const char*, 5> faults = {"{\"number\":", "", "  ", "\xff", R"({"number":2,"text":"","at":1713339000})"};
  const auto faults_among = 5 + random() % 1000;
  std::string file;
  for (int row = 0; row < 1000; ++row) {
    const std::string text(random() % 100 == 0 ? 5000 : random() % 20, 'x');
    if (row > 0 && random() % faults_among == 0) file += faults[random() % faults.size()];
    else file += R"({"number":)" + std::to_string(row) + R"(,"text":")" + text + R"(","at":1713339000000})";
    file += '\n';
  }
  return file;
}

/// Calls a function as a source's task would.
class Polled final : public SourceOperator {
 public:
  explicit Polled(std::function<void(OperatorContext&)> work) : work_(std::move(work)) {}
  void open(OperatorContext& context) override { context_ = &context; }
  Poll poll(std::size_t) override {
    work_(*context_);
    return {Poll::State::End, {}};
  }

 private:
  std::function<void(OperatorContext&)> work_;
  OperatorContext* context_ = nullptr;
};

struct Outcome {
  Lines records;
  std::vector<std::pair<std::size_t, std::int64_t>> origins;     // of batches: the first record, and its line
  std::vector<std::pair<std::size_t, SplitPosition>> positions;  // behind so many records
  Lines bad_rows;
  std::string warnings;
  std::size_t own_records = 0;  // that the file's own reader has read
};

class Counted final : public AnySplitReader {
 public:
  Counted(std::unique_ptr<UntypedReader> rows, std::size_t& count) : reader_(std::move(rows)), count_(count) {}
  ReadResult read_any(AnyBatch& batch, std::size_t max_records) override {
    const ReadResult result = reader_.read_any(batch, max_records);
    count_ += batch.size();
    return result;
  }
  SplitPosition position() const override { return reader_.position(); }

 private:
  FileReader<Note> reader_;
  std::size_t& count_;
};

template <class Format>
Outcome read(const std::string& path, std::size_t threads, const std::function<std::size_t()>& batch_records) {
  Outcome outcome;
  const auto work = [&](OperatorContext& context) {
    std::deque<std::size_t> counts;
    const StretchReader::Open open = [&](const auto& adjust) {
      TextRows::Start start{path,
                            {},
                            open_file_text({{path}, 0, nullptr, nullptr}, context),
                            Format().make_scanner(),
                            Format().make_parser(path),
                            {BadRows::Collect}};
      if (adjust) adjust(start);
      auto rows = std::make_unique<TextRows>(std::move(start), context);
      TextRows* const borrowed = rows.get();
      return RowsReader{std::make_unique<Counted>(std::move(rows), counts.emplace_back()), borrowed};
    };
    ReadAhead reader(open(nullptr), {open, [=](std::uint64_t) { return threads; }, 100, 2000});
    for (bool goes_on = true; goes_on;) {
      Batch<Note> batch;
      const std::size_t most = batch_records();
      goes_on = reader.read_any(batch, most).state != ReadResult::State::End;
      REQUIRE(batch.size() <= most);
      if (batch.size() > 0) outcome.origins.emplace_back(outcome.records.size(), batch.origin.position);
      for (const Note& note : batch.records) outcome.records.push_back(describe(note));
      outcome.positions.emplace_back(outcome.records.size(), reader.position());
    }
    outcome.own_records = counts.front();
  };
  TaskHarness task([&] { return std::make_unique<Polled>(work); }, {.ports = 2});
  outcome.warnings = warnings_of([&] { task.run(); });
  for (const auto& row : task.take<BadRow>(1)) outcome.bad_rows.push_back(describe(row.record));
  return outcome;
}

template <class Format>
void check_files(std::string (*make_file)(std::mt19937_64&)) {
  const TemporaryDirectory directory;
  const std::string path = directory / "notes";
  const Seeds seeds(60);
  std::size_t records = 0;
  std::size_t own_records = 0;
  for (std::uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
    INFO("WEIR_SEED=", seed);
    std::mt19937_64 random(seed);
    put(path, make_file(random));
    const Outcome alone = read<Format>(path, 1, [] { return 1; });
    const Outcome shared = read<Format>(path, 2 + seed % 3, [&] { return seed % 4 == 0 ? 1 + random() % 40 : 16; });
    REQUIRE(shared.records == alone.records);
    REQUIRE(shared.bad_rows == alone.bad_rows);
    REQUIRE(shared.warnings == alone.warnings);
    for (const auto& origin : shared.origins) REQUIRE(origin == alone.origins[origin.first]);
    for (const auto& position : shared.positions) REQUIRE(std::ranges::binary_search(alone.positions, position));
    records += shared.records.size();
    own_records += shared.own_records;
  }
  if (!seeds.replay) CHECK(own_records < records / 2);
}

}  // namespace read_ahead_trial

TEST_CASE("threads that share a file of CSV give the rows, positions, bad rows and warnings of one reader") {
  read_ahead_trial::check_files<CsvFormat<read_ahead_trial::Note>>(read_ahead_trial::csv_file);
}

TEST_CASE("so do those that share a file of JSON lines") {
  read_ahead_trial::check_files<JsonFormat<read_ahead_trial::Note>>(read_ahead_trial::json_file);
}

TEST_CASE("a large file that is cut while threads share it fails the job") {
  const TemporaryDirectory directory;
  const std::string path = directory / "lines";
  put(path, "number,text,at\n" + joined(numbered("1," + std::string(100, 'x') + ",17133", 10'000'000, 10'100'000)));
  const auto read_as = [&](std::uint32_t number) {
    TaskHarness task(reader_of(Csv<read_ahead_trial::Note>{.path = path}), {.task = number, .parallelism = 2});
    std::size_t lines = 0;
    while (lines < 20'000 && task.step()) lines += task.take<read_ahead_trial::Note>().size();
    if (lines == 0) return;  // the file is the other task's
    std::filesystem::resize_file(path, 1000);
    task.run();
  };
  CHECK_THROWS_WITH_AS((read_as(0), read_as(1)), doctest::Contains("it was truncated while it was read"), PermanentFailure);
}
