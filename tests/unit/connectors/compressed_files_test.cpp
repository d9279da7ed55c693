#include <doctest/doctest.h>

#include <algorithm>
#include <cstdlib>
#include <random>

#include <weir/connectors/connectors.hpp>
#include <weir/operators/operators.hpp>

#include "support/operator_driver.hpp"
#include "support/seeds.hpp"
#include "support/sink_trial.hpp"
#include "unit/connectors/file_trials.hpp"

using namespace std::string_literals;
using namespace weir;
using namespace weir::testing;
using namespace weir::testing::file_trials;

namespace {

constexpr std::array kCompressions = {Compression::Gzip, Compression::Zstd};

struct Note {
  std::int64_t id = 0;
  std::string text;
};
WEIR_RECORD(Note, id, text);

/// Members that end anywhere, also within a row.
std::string in_members(Compression compression, std::string_view text, std::size_t member_bytes) {
  std::string members;
  for (std::size_t at = 0; at < text.size(); at += member_bytes) members += compressed(compression, text.substr(at, member_bytes));
  return members;
}

/// Runs the command gzip or zstd. Whether it succeeds.
bool by_tool(Compression compression, const std::string& option, const std::filesystem::path& from, const std::filesystem::path& to) {
  const std::string command = std::string(name_of(compression)) + " -q " + option + " <'" + from.string() + "' >'" + to.string() + "'";
  return std::system(command.c_str()) == 0;  // NOLINT(bugprone-command-processor)
}

std::uint64_t bytes_read_by_process() {
  std::string name;
  std::uint64_t bytes = 0;
  std::ifstream("/proc/self/io") >> name >> bytes;
  return bytes;
}

std::string noise(std::mt19937_64& random) { return std::to_string(random()) + std::to_string(random()); }

Lines trial_rows(std::int64_t count) {
  Lines rows;
  for (std::int64_t n = 0; n < count; ++n) rows.push_back(describe(trial_row(n)));
  std::ranges::sort(rows);
  return rows;
}

Lines rows_below(const std::filesystem::path& directory) {
  Lines rows = read_all(Csv<TrialRow>{.path = directory / "**"});
  std::ranges::sort(rows);
  return rows;
}

}  // namespace

TEST_CASE("what the commands gzip and zstd write is read whatever its name, and they read what sinks write") {
  const TemporaryDirectory directory;
  const Lines lines = numbered("line ", 0, 50'000);
  put(directory / "plain", joined(lines));
  for (const Compression compression : kCompressions) {
    REQUIRE(by_tool(compression, "-c", directory / "plain", directory / "packed"));
    CHECK(read_all(TextLines{.path = directory / "packed"}) == lines);

    for (const std::size_t count : {std::size_t{0}, lines.size()}) {
      const auto path = directory / ("out.txt" + std::string(extension_of(compression)));
      TaskHarness task([&] { return std::make_unique<WriteSink<std::string>>(RowFile{path, RowFormat::Text}.make<std::string>()); });
      for (std::size_t i = 0; i < count; ++i) task.push<std::string>({{lines[i], 0}});
      (void)task.snapshot();
      task.complete();
      REQUIRE(by_tool(compression, "-dc", path, directory / "unpacked"));
      CHECK(content(directory / "unpacked") == (count == 0 ? "" : joined(lines)));
    }
  }
}

TEST_CASE("empty members, padding and skippable frames hold no rows, and encodings count within") {
  const TemporaryDirectory directory;
  const auto read = [&](const std::string& bytes) {
    put(directory / "file", bytes);
    return read_all(TextLines{.path = directory / "file"});
  };
  const auto gzip = [](std::string_view text) { return compressed(Compression::Gzip, text); };
  const auto zstd = [](std::string_view text) { return compressed(Compression::Zstd, text); };
  CHECK(read(gzip("") + gzip("a\nb") + gzip("") + gzip("c\nd") + std::string(512, '\0')) == Lines{"a", "bc", "d"});
  CHECK(read("\x50\x2a\x4d\x18\x02\0\0\0xy"s + zstd("a\nb") + zstd("") + zstd("c\nd")) == Lines{"a", "bc", "d"});
  CHECK(read(gzip("")).empty());
  CHECK(read(zstd("\xff\xfe\xfc\0\n\0b\0"s)) == Lines{"ü", "b"});
  CHECK(read(gzip("\xef\xbb\xbfx\ry\r")) == Lines{"x", "y"});
}

TEST_CASE("a compressed table goes on behind the row of any checkpoint, with its quotes and bad rows") {
  const TemporaryDirectory directory;
  std::string text = "id,text\n";
  for (int id = 0; id < 20'000; ++id) {
    text += std::to_string(id) + (id % 7 == 0 ? ",\"two\nlines\"\n" : id % 1'000 == 1 ? ",\"open\n" : ",plain text\n");
  }
  text += "20000,last";
  put(directory / "plain", text);
  const auto source = [&](const char* name) { return Csv<Note>{.path = directory / name, .errors = {BadRows::Collect}}; };
  const auto read = [&](const char* name, std::size_t steps) {
    Lines rows;
    std::optional<Snapshot> stored;
    for (bool more = true; more;) {
      TaskHarness task(reader_of(source(name)), {.ports = 2, .batch_records = 300},
                       stored ? std::vector<const Snapshot*>{&*stored} : std::vector<const Snapshot*>{});
      task.step(steps);
      more = !task.finished();
      stored = task.snapshot();
      for (std::string& row : taken_before_barrier<Note>(task)) rows.push_back(std::move(row));
    }
    return rows;
  };
  const Lines expected = read("plain", 1'000);
  REQUIRE(expected.size() > 19'900);
  for (const Compression compression : kCompressions) {
    put(directory / "packed", in_members(compression, text, 100'001));
    CHECK(read("packed", 1'000) == expected);
    CHECK(read("packed", 7) == expected);
  }
}

TEST_CASE("a compressed file that is cut or corrupt fails by name, also where bad rows are skipped") {
  const TemporaryDirectory directory;
  const std::string path = directory / "day.json";
  std::string text;
  for (int id = 0; id < 30'000; ++id) text += "{\"id\":" + std::to_string(id) + ",\"text\":\"x\"}\n";
  for (const Compression compression : kCompressions) {
    for (const BadRows errors : {BadRows::Fail, BadRows::Skip}) {
      const std::string whole = compressed(compression, text);
      const auto read = [&](const std::string& bytes) {
        put(path, bytes);
        read_all(JsonLines<Note>{.path = path, .errors = {errors}});
      };
      for (const std::size_t size : {std::size_t{5}, whole.size() / 2, whole.size() - 1})
        CHECK_THROWS_WITH_AS(read(whole.substr(0, size)), doctest::Contains("day.json is truncated"), PermanentFailure);
      for (const std::size_t at : {whole.size() / 3, whole.size() - 2}) {
        std::string bytes = whole;
        bytes[at] = static_cast<char>(bytes[at] ^ 0x10);
        CHECK_THROWS_WITH_AS(read(bytes), doctest::Contains("day.json is corrupt"), PermanentFailure);
      }
      CHECK_THROWS_WITH_AS(read(whole + "plain text behind it\n"), doctest::Contains("day.json is corrupt"), PermanentFailure);
    }
  }
}

TEST_CASE("other compressions and archives are refused by name") {
  const TemporaryDirectory directory;
  const std::string tar = std::string(257, 'x') + "ustar\0"s;
  const std::vector<std::pair<std::string, const char*>> files{
      {"\3757zXZ\0\0"s, "compressed with xz"},
      {"BZh91AY&SY", "compressed with bzip2"},
      {"PK\x03\x04\x14", "a zip archive"},
      {"\x04\x22\x4d\x18", "compressed with lz4"},
      {compressed(Compression::Gzip, tar), "a tar archive"},
      {compressed(Compression::Zstd, compressed(Compression::Gzip, "a")), "twice"}};
  for (const auto& file : files) {
    put(directory / "file", file.first);
    CHECK_THROWS_WITH_AS(read_all(TextLines{.path = directory / "file"}), doctest::Contains(file.second), PermanentFailure);
  }
  put(directory / "file", "BZh9 is text\n");
  CHECK(read_all(TextLines{.path = directory / "file"}) == Lines{"BZh9 is text"});
  CHECK_THROWS_WITH_AS(compression_of_name("out.csv.xz"), doctest::Contains("does not write .xz"), PermanentFailure);
}

TEST_CASE("a small file that inflates hugely is refused at the limit of a row, or passed over in short steps") {
  const TemporaryDirectory directory;
  const std::string mebibyte = compressed(Compression::Zstd, std::string(1 << 20, 'x'));
  const auto put_line_of = [&](int mebibytes) {
    std::string bytes;
    for (int i = 0; i < mebibytes; ++i) bytes += mebibyte;
    put(directory / "file", bytes + compressed(Compression::Zstd, "\nnext\n"));
  };
  put_line_of(100'000);
  CHECK_THROWS_WITH_AS(read_all(TextLines{.path = directory / "file"}), doctest::Contains("row is longer than"), PermanentFailure);
  put_line_of(100);
  TaskHarness task(reader_of(TextLines{.path = directory / "file", .errors = {BadRows::Collect}}), {.ports = 2});
  CHECK(task.step(10));
  CHECK(taken<std::string>(task).empty());
  task.run();
  CHECK(taken<std::string>(task) == Lines{"next"});
}

TEST_CASE("a compressed file that is closed for others to take their turn is not decompressed again from its start") {
  const TemporaryDirectory directory;
  constexpr int kRows = 40'000;
  std::mt19937_64 random(weir::testing::Seeds(1).first);
  std::string text = "id,text\n";
  for (int id = 0; id < kRows; ++id) text += std::to_string(id) + "," + noise(random) + noise(random) + noise(random) + "\n";
  const Csv<Note> notes{.path = directory / "notes"};
  for (const Compression compression : kCompressions) {
    put(notes.path, compressed(compression, text));
    OperatorDriver context(reader_of(notes), {});
    const auto source = notes.make();
    const std::uint64_t before = bytes_read_by_process();
    SplitPosition position;
    for (std::int64_t id = 0; id < kRows; id += 1'000) {
      const auto reader = source->open(notes.path, position, context);
      Batch<Note> batch;
      reader->read(batch, 1'000);
      REQUIRE(batch.records.size() == 1'000);
      CHECK(batch.records[0].id == id);
      position = reader->position();
    }
    CHECK(bytes_read_by_process() - before < 5 * std::filesystem::file_size(notes.path));  // twenty times, if it were
  }
}

TEST_CASE("a followed compressed file is read as it grows, also across a resume") {
  for (const Compression compression : kCompressions) {
    const TemporaryDirectory directory;
    const auto path = directory / "log";
    const auto make = reader_of(TextLines{.path = directory.path(), .follow = Follow::NewFiles});
    const auto look = [](TaskHarness& task) {
      task.advance(Duration(1000));
      return taken<std::string>(task);
    };
    const std::string first = compressed(compression, "one\ntwo\nth");
    put(path, first.substr(0, 8));
    TaskHarness task(make);
    for (int looks = 0; looks < 20; ++looks) CHECK(look(task).empty());
    append(path, first.substr(8));
    CHECK(look(task) == Lines{"one", "two"});
    append(path, compressed(compression, "ree\nfour"));
    make_old(path);
    CHECK(look(task) == Lines{"three", "four"});
    const Snapshot stored = task.snapshot();
    append(path, compressed(compression, "fi"));
    CHECK(look(task).empty());
    append(path, compressed(compression, "ve\nsix\n"));
    CHECK(look(task) == Lines{"five", "six"});
    TaskHarness resumed(make, {}, {&stored});
    CHECK(look(resumed) == Lines{"five", "six"});
    append(path, first.substr(0, 8));
    make_old(path);
    CHECK_THROWS_WITH_AS(look(task), doctest::Contains("log is truncated"), PermanentFailure);
  }
}

TEST_CASE("whatever call the machine stops before, compressed files end with every row once") {
  const auto bucket_of = [](const TrialRow& row) { return std::to_string(row.number % 3); };
  for (std::uint64_t call = 0;; ++call) {
    CAPTURE(call);
    const Compression compression = kCompressions[call % 2];
    const TemporaryDirectory directory;
    const PartOptions options{
        .directory = directory / "parts", .suffix = ".csv", .roll_bytes = 90, .max_open_parts = 2, .compression = compression};
    const SinkTrial::Make parts = [&](FileSystem& files) {
      return std::make_unique<FilesWriter<CsvFormat<TrialRow>, decltype(bucket_of)>>(CsvFormat<TrialRow>(), bucket_of, options, files);
    };
    std::filesystem::create_directory(directory / "one");
    const SinkTrial::Make one = [&](FileSystem& files) {
      return std::make_unique<RowFileWriter<CsvFormat<TrialRow>>>(CsvFormat<TrialRow>(), directory / "one/out", files, compression);
    };
    bool reached = true;
    for (const auto& [make, folder] : {std::pair(parts, "parts"), std::pair(one, "one")}) {
      SinkTrial trial(make, parse_script("w3 s c w2 s w9 s c w1 s c w3"), call);
      trial.files().crash_at(call);
      if (!trial.run()) {
        reached = false;
        trial.files().lose_power();
        trial.files().reset();
        REQUIRE(trial.run());
      }
      REQUIRE(rows_below(directory / folder) == trial_rows(trial.rows()));
    }
    if (reached) break;
  }
}

TEST_CASE("parts are finished as they began when a job goes on with another compression and fewer tasks") {
  const TemporaryDirectory directory;
  const auto sink = [&](Compression compression) -> OperatorFactory {
    return [&directory, compression] {
      return std::make_unique<WriteSink<TrialRow>>(Files{.directory = directory.path(), .compression = compression}.make<TrialRow>());
    };
  };
  std::vector<Snapshot> stored;
  for (std::uint32_t number = 0; number < 2; ++number) {
    TaskHarness task(sink(Compression::Gzip), {.task = number, .parallelism = 2});
    task.push<TrialRow>({{trial_row(number), 0}});
    stored.push_back(task.snapshot());
    task.push<TrialRow>({{trial_row(99), 0}});
    (void)task.snapshot();
  }
  TaskHarness task(sink(Compression::Zstd), {}, {&stored[0], &stored[1]});
  task.push<TrialRow>({{trial_row(2), 0}});
  task.end_of_input();
  (void)task.snapshot();
  task.complete();
  CHECK(rows_below(directory.path()) == trial_rows(3));
  for (const char* name : {"part-0-0.csv.gz", "part-1-0.csv.gz", "part-0-1.csv.zst"}) CHECK(std::filesystem::exists(directory / name));
}
