// Folders, line ends and pipes as other programs leave them.
#include <doctest/doctest.h>

#include <algorithm>
#include <array>

#include <fcntl.h>
#include <unistd.h>

#include <weir/base/descriptor.hpp>
#include <weir/connectors/compression.hpp>
#include <weir/connectors/standard_input.hpp>

#include "unit/connectors/file_trials.hpp"

using namespace weir;
using namespace weir::testing;
using namespace weir::testing::file_trials;

namespace {

struct Parcel {
  std::int64_t id = 0;
  std::string note;
};
WEIR_RECORD(Parcel, id, note);

struct Addressed {
  std::int64_t id = 0;
  std::optional<std::string> post_code;
  std::optional<EventTime> at;
};
WEIR_RECORD(Addressed, id, post_code, at);

void put_named(const TemporaryDirectory& directory, const Lines& names) {
  for (const std::string& name : names) {
    std::filesystem::create_directories((directory / name).parent_path());
    put(directory / name, name + "\n");
  }
}

/// Reads parcels from a descriptor, as a source does from standard input.
class PipedParcels final : public Source<Parcel> {
 public:
  explicit PipedParcels(StandardInput& input) : input_(input) {}

  std::vector<std::string> discover() override { return {std::string(kStandardInputName)}; }
  std::unique_ptr<SplitReader<Parcel>> open(const std::string& split, const SplitPosition& from, OperatorContext& context) override {
    const CsvFormat<Parcel> format;
    return std::make_unique<TypedReader<Parcel>>(
        input_.open({split, from, nullptr, format.make_scanner(), format.make_parser(split)}, Encoding::Utf8, context));
  }

 private:
  StandardInput& input_;
};

OperatorFactory piped_from(StandardInput& input) {
  return [&input] { return std::make_unique<ReadSplits>(std::make_unique<PipedParcels>(input)); };
}

}  // namespace

TEST_CASE("a folder is read with its partitions, and two stars stand for any folders") {
  const TemporaryDirectory directory;
  put_named(directory, {"_SUCCESS", "_own.txt", "day=1/a.txt", "day=2/hour=[7]/b.txt", "day=2/hour=[7]/c.log", "day=2/.d.txt",
                        "_temporary/0/e.txt", ".git/f.txt"});
  const auto read = [&](const char* path) { return read_all(TextLines{.path = directory / path, .side_by_side = 1}); };
  const Lines all{"_own.txt", "day=1/a.txt", "day=2/hour=[7]/b.txt", "day=2/hour=[7]/c.log"};
  CHECK(warnings_of([&] { CHECK(read("") == all); }).empty());
  CHECK(read("**") == all);
  CHECK(read("**/*.txt") == Lines(all.begin(), all.end() - 1));
  CHECK(read("**.log") == Lines{all.back()});
  CHECK(read("*/**/*.txt") == Lines{all[1], all[2]});
  CHECK(read("*/*/*.txt") == Lines{all[2]});
  CHECK(read("_temporary/*/*") == Lines{"_temporary/0/e.txt"});
  CHECK(read("day=*/**/hour=*/**/*.log") == Lines{all.back()});
}

TEST_CASE("a folder whose files are left out is named") {
  const TemporaryDirectory directory;
  put_named(directory, {"in/a", "in/done/b", "lake/_SUCCESS", "lake/2024/01/c", "empty/_SUCCESS"});
  for (const char* path : {"in", "in/*"}) {
    const std::string said = warnings_of([&] { CHECK(read_all(TextLines{.path = directory / path}) == Lines{"in/a"}); });
    CHECK(said.ends_with("in/done are not read; to read them, give the path " + (directory / "in/**").string() + "\n"));
  }
  CHECK_THROWS_WITH_AS(read_all(TextLines{.path = directory / "lake"}), doctest::Contains("lake/2024 are not read"), PermanentFailure);
  CHECK(read_all(TextLines{.path = directory / "empty"}).empty());
}

TEST_CASE("lines may end in CR alone, but a CR among other line ends is part of its line") {
  const TemporaryDirectory directory;
  const auto path = directory / "file";
  put(path, "id,note\r1,a\r2,\"b\nc\"\r3,d");
  CHECK(read_all(Csv<Parcel>{.path = path}) == Lines{"{1, a}", "{2, b\nc}", "{3, d}"});
  TaskHarness task(reader_of(Csv<Parcel>{.path = path}), {.batch_records = 1});
  task.step(2);
  const Snapshot stored = task.snapshot();
  TaskHarness resumed(reader_of(Csv<Parcel>{.path = path}), {}, {&stored});
  resumed.run();
  CHECK(taken_before_barrier<Parcel>(task).size() + taken<Parcel>(resumed).size() == 3);
  put(path, "{\"id\":1,\"note\":\"a\"}\r{\"id\":2,\"note\":\"b\"}\r");
  CHECK(read_all(JsonLines<Parcel>{.path = path}) == Lines{"{1, a}", "{2, b}"});
  put(path, "10%\r100%\ndone\r\n");
  CHECK(read_all(TextLines{.path = path}) == Lines{"10%\r100%", "done"});
}

TEST_CASE("a file that was replaced while it was half read is not continued") {
  const TemporaryDirectory directory;
  const auto path = directory / "export";
  const std::string head = joined(numbered("same", 0, 1'000));
  put(path, head + joined(numbered("old", 0, 50'000)));
  TaskHarness task(reader_of(TextLines{.path = path}));
  for (std::size_t rows = 0; rows <= 1'000; rows += taken<std::string>(task).size()) task.step();
  const Snapshot stored = task.snapshot();
  put(path, head + joined(numbered("new", 0, 50'000)));
  CHECK_THROWS_WITH_AS(TaskHarness(reader_of(TextLines{.path = path}), {}, {&stored}), doctest::Contains("export is no longer the same"),
                       PermanentFailure);
}

TEST_CASE("standard input is read as it comes, and a task that takes over goes on exactly") {
  std::array<int, 2> ends{};
  REQUIRE(::pipe(ends.data()) == 0);
  const Descriptor out(ends[0]);
  std::optional<Descriptor> in(std::in_place, ends[1]);
  const auto type = [&](std::string_view text) { REQUIRE(::write(in->get(), text.data(), text.size()) > 0); };
  StandardInput input(out.get());
  TaskHarness task(piped_from(input));
  task.run();
  type("id,note\n1,a\n2,");
  task.advance(Duration(100));
  CHECK(taken<Parcel>(task) == Lines{"{1, a}"});
  const Snapshot stored = task.snapshot();
  type("b\n3,c");
  task.advance(Duration(100));
  in.reset();
  TaskHarness successor(piped_from(input), {}, {&stored});
  successor.run();
  CHECK(taken<Parcel>(successor) == Lines{"{2, b}", "{3, c}"});

  const TemporaryDirectory directory;
  put(directory / "next", "id,note\n4,d\n");
  const Descriptor next(::open((directory / "next").c_str(), O_RDONLY));
  StandardInput of_next_process(next.get());
  const std::string said = warnings_of([&] {
    TaskHarness resumed(piped_from(of_next_process), {}, {&stored});
    resumed.run();
    CHECK(taken<Parcel>(resumed) == Lines{"{4, d}"});
  });
  CHECK(said.find("all further input is treated as new") != std::string::npos);
}

TEST_CASE("standard input that lies too far back is not read again, and a cluster has none") {
  const TemporaryDirectory directory;
  put(directory / "long", "");
  std::filesystem::resize_file(directory / "long", 40 << 20);
  const Descriptor file(::open((directory / "long").c_str(), O_RDONLY));
  StandardInput input(file.get());
  std::uint64_t offset = 0;
  while (const std::size_t got = input.read(offset, 1 << 20)->size()) offset += got;
  CHECK(offset == 40 << 20);
  CHECK(input.read(10 << 20, 5)->size() == 5);
  CHECK_THROWS_WITH_AS(input.read(2 << 20, 5), doctest::Contains("cannot be read again"), PermanentFailure);
  CHECK_THROWS_WITH_AS(TaskHarness(reader_of(TextLines{.path = "-"}), {.attempt = {3, 1}}).run(), doctest::Contains("no standard input"),
                       PermanentFailure);
}

TEST_CASE("a header shows semicolons, tabs or bars, also to a job that is resumed") {
  const TemporaryDirectory directory;
  for (const std::string delimiter : {";", "\t", "|"}) {
    const auto row = [&](const std::string& id, const std::string& note) { return std::string(id).append(delimiter).append(note) + "\n"; };
    put(directory / "in.csv",
        "Parcels, April\n" + row("\"id\"", "Note") + row("1", "a, b") + row("2", "\"two\nlines\"") + row("3", "\"and\nmore\""));
    CHECK(read_all(Csv<Parcel>{.path = directory / "in.csv"}) == Lines{"{1, a, b}", "{2, two\nlines}", "{3, and\nmore}"});
    const Csv<Parcel> followed{.path = directory / "in.csv", .follow = Follow::NewFiles};
    TaskHarness first(reader_of(followed));
    first.run();
    const Snapshot stored = first.snapshot();
    append(directory / "in.csv", row("4", "\"the\nlast\""));
    TaskHarness resumed(reader_of(followed), {}, {&stored});
    resumed.run();
    CHECK(taken<Parcel>(resumed) == Lines{"{4, the\nlast}"});
  }
  CHECK_THROWS_WITH(read_all(Csv<Parcel>{.path = directory / "in.csv", .notation = {.delimiter = ','}}), doctest::Contains("no column"));
}

TEST_CASE("objects of JSON are read from one array and from several lines each, plain or compressed") {
  const TemporaryDirectory directory;
  const JsonLines<Parcel> source{.path = directory / "in.json"};
  for (const char* text : {R"([{"id":1,"note":"a],{"},{"id":2,"note":"b"}])",
                           "[\r\n  {\r\n    \"id\": 1,\r\n    \"note\": \"a],{\"\r\n  },\r\n  {\"id\": 2, \"note\": \"b\"}\r\n]\r\n",
                           "{\n  \"id\": 1,\n  \"note\": \"a],{\"\n}\n{\n  \"id\": 2,\n  \"note\": \"b\"\n}\n"}) {
    for (const std::string& bytes : {std::string(text), compressed(Compression::Zstd, text)}) {
      put(source.path, bytes);
      CHECK(read_all(source) == Lines{"{1, a],{}", "{2, b}"});
    }
  }
  put(source.path, "[]\n");
  CHECK(read_all(source).empty());
  put(source.path, R"([{"id":1,"note":"a"},null])");
  CHECK_THROWS_WITH(read_all(source), doctest::Contains("in.json:2:1: null is not an object"));
  put(source.path, R"([{"id":1,"note":"a"},)");
  CHECK_THROWS_WITH(read_all(source), doctest::Contains("its array is not closed"));
}

TEST_CASE("an array that is followed gives its objects as they are written") {
  const TemporaryDirectory directory;
  put(directory / "in.json", "[\n");
  TaskHarness task(reader_of(JsonLines<Parcel>{.path = directory / "in.json", .follow = Follow::NewFiles}));
  task.run();
  append(directory / "in.json", "{\"id\":1,\n\"note\":\"a\"},\n{\"id\":2,\n");
  task.advance(Duration(1000));
  CHECK(taken<Parcel>(task) == Lines{"{1, a}"});
  append(directory / "in.json", "\"note\":\"b\"}\n]\n");
  task.advance(Duration(1000));
  CHECK(taken<Parcel>(task) == Lines{"{2, b}"});
}

TEST_CASE("a file gets each of its warnings") {
  const TemporaryDirectory directory;
  put(directory / "in.csv", "id,post.code,at\n1,4051,240417\n");
  const std::string said = warnings_of([&] { read_all(Csv<Addressed>{.path = directory / "in.csv"}); });
  CHECK(said.find("if 'post.code' is meant") != std::string::npos);
  CHECK(said.find("it looks like a date") != std::string::npos);
}

TEST_CASE("lines of a log come with their times") {
  const TemporaryDirectory directory;
  put(directory / "syslog", "Apr 17 09:30:00 host cron: ran\n\n    at a stack trace\n");
  TextLines lines{.path = directory / "syslog"};
  const Notation notation{.time_zone = "Europe/Zurich", .year = 2024};
  CHECK_THROWS_WITH(read_all(lines.with_times(notation)), doctest::Contains("syslog:3:1: '    at a stack trace' has no time"));
  lines.errors = {BadRows::Skip};
  warnings_of([&] { CHECK(read_all(lines.with_times(notation)) == Lines{"{1713339000000, Apr 17 09:30:00 host cron: ran}"}); });
}
