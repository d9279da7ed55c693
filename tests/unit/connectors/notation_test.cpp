// Names and values as other programs write them, alike in files and in messages.
#include <doctest/doctest.h>

#include <cmath>

#include <weir/connectors/connectors.hpp>
#include <weir/connectors/message_format.hpp>
#include <weir/operators/operators.hpp>
#include <weir/testing/plan_runner.hpp>

#include "unit/connectors/file_trials.hpp"

using namespace weir;

namespace notation_test {

struct Shipment {
  std::int64_t id = 0;
  std::optional<std::string> post_code;
  std::optional<double> fee;
  std::optional<EventTime> at;
};
WEIR_RECORD(Shipment, id, post_code, fee, at);

struct Route {
  std::vector<Shipment> stops;
  std::optional<std::int32_t> t;
};
WEIR_RECORD(Route, stops, t);

enum class Tariff : std::uint8_t { Flat, OffPeak };
WEIR_ENUM(Tariff, Flat, OffPeak);

struct Fare {
  Decimal<12, 2> price;
  Decimal<38, 10> total;
  Date day;
  TimeOfDay clock;
  Timestamp at;
  Tariff tariff{};
  friend bool operator==(const Fare&, const Fare&) = default;
};
WEIR_RECORD(Fare, price, total, day, clock, at, tariff);

struct Envelope {
  JsonText payload;
  std::optional<JsonText> extra;
};
WEIR_RECORD(Envelope, payload, extra);

/// A record that was read and written again as plain JSON, or the refusal; and the warnings.
struct Outcome {
  std::string text;
  std::string warnings = {};
  friend bool operator==(const Outcome& outcome, const char* text) { return outcome.text == text && outcome.warnings.empty(); }
  friend std::ostream& operator<<(std::ostream& out, const Outcome& outcome) { return out << outcome.text << ' ' << outcome.warnings; }
};

/// Twice, since a parser learns from a row.
template <class T>
Outcome outcome_of(RowParser& parser, std::string_view row) {
  Outcome outcome;
  for (int time = 0; time < 2; ++time) {
    std::optional<T> record;
    const auto error = parser.parse({.text = row}, value_type<std::optional<T>>(), &record);
    std::string text = error ? error->message : "";
    if (!error) detail::append_json(text, *record, TimeStyle::Iso);
    if (time > 0) CHECK(text == outcome.text);
    outcome.text = text;
    for (std::string warning; !(warning = parser.take_warning()).empty();) outcome.warnings += warning + "\n";
  }
  return outcome;
}

template <class T>
Outcome from_json(std::string_view row, const Notation& notation = {}, const JsonOptions& options = {}) {
  return outcome_of<T>(*JsonFormat<T>(options, notation).make_parser("in"), row);
}

template <class T>
Outcome from_csv(std::string_view header, std::string_view row, const Notation& notation = {}) {
  const auto parser = CsvFormat<T>({}, notation).make_parser("in");
  if (const auto error = parser->bind({.text = header})) return {error->message};
  return outcome_of<T>(*parser, row);
}

/// The record as a message, which must read back.
template <class T>
std::string message_of(const T& record, RowFormat format, const Notation& notation = {}) {
  std::string message;
  std::string plain;
  MessageEncoder(value_type<T>(), {.format = format, .notation = notation}).append(message, &record);
  detail::append_json(plain, record, TimeStyle::Iso);
  CHECK(outcome_of<T>(*make_message_parser("in", value_type<T>(), {.format = format, .notation = notation}), message).text == plain);
  return message;
}

bool has(const std::string& text, std::string_view part) { return text.find(part) != std::string::npos; }

Fare fare() {
  return {Decimal<12, 2>("249999.90"),
          Decimal<38, 10>("-1234567890123456789012345678.0123456789"),
          Date::of(2024, 4, 17),
          {34'200'000'000'001},
          Timestamp::from_nanos(1'713'339'000'123'456'000),
          Tariff::OffPeak};
}

TEST_CASE("a column or member that is spelled in another way finds its field") {
  const char* const found = R"({"id":1,"post_code":"4051","fee":null,"at":null})";
  for (const std::string name : {"postCode", "POST_CODE", "PostCode", "post-code", "Post Code", "postcode"}) {
    CAPTURE(name);
    CHECK(from_json<Shipment>(R"({"ID":1,")" + name + R"(":"4051"})") == found);
    CHECK(from_csv<Shipment>("ID," + name, "1,4051") == found);
  }
  CHECK(from_json<Shipment>(R"({"postCode":[],"id":1,"post_code":"4051","POST_CODE":"other","_id":7})") == found);
  CHECK(has(from_json<Route>(R"({"Stops":[{"id":1,"postCode":"4051"}]})").text, found));
}

TEST_CASE("a name that only comes near is not read, but named once") {
  CHECK(from_json<Route>(R"({"stops":[{"id":1,"@at":"2024-04-17"}]})").warnings ==
        "in:1:1: no member for field 'stops.at', so it stays empty; if '@at' is meant, set .notation = {.names = {{\"stops.at\", "
        "\"@at\"}}}\n");
  CHECK(has(from_json<Route>(R"({"stops":[],"T":5})").text, R"("t":null)"));
  CHECK(has(from_csv<Shipment>("id,Fee $", "1,2").warnings, R"(if 'Fee $' is meant, set .notation = {.names = {{"fee", "Fee $"}}})"));
  CHECK(has(from_json<Shipment>(R"({"_id":1})").text, "no member for field 'id' (int64); if '_id' is meant"));
  CHECK(has(from_csv<Shipment>("#id", "1").text, "; if '#id' is meant"));
}

TEST_CASE("a notation gives fields other names, read and written") {
  const Notation notation{.names = {{"fee", "Cost \"Total\", $"}, {"at", "@timestamp"}}};
  const Shipment shipment{1, {}, 2.5, EventTime{0}};
  CHECK(message_of(shipment, RowFormat::Json, notation) ==
        R"({"id":1,"post_code":null,"Cost \"Total\", $":2.5,"@timestamp":"1970-01-01T00:00:00Z"})");
  const std::string header = CsvFormat<Shipment>({}, notation).header();
  CHECK(header == "id,post_code,\"Cost \"\"Total\"\", $\",@timestamp\n");
  CHECK(from_csv<Shipment>(header.substr(0, header.size() - 1), "1,,2.5,", notation) == R"({"id":1,"post_code":null,"fee":2.5,"at":null})");
  CHECK(has(message_of(Route{{shipment}, {}}, RowFormat::Json, {.names = {{"stops", "s"}, {"stops.id", "#"}}}), R"({"s":[{"#":1,)"));
}

TEST_CASE("a notation that does not fit the records is refused") {
  CHECK_THROWS_WITH(JsonFormat<Shipment>({}, {.names = {{"Cost", "fee"}}}),
                    "notation.names has the field 'Cost', but the records have id, post_code, fee, at");
  CHECK_THROWS_WITH(JsonFormat<Shipment>({}, {.names = {{"fee", "id"}}}), "notation.names gives two fields the name 'id'");
  CHECK_THROWS_WITH(CsvFormat<Shipment>({}, {.formats = {{"fee", "%F"}}}), "notation.formats has the field 'fee', which is not a time");
}

TEST_CASE("JSON may have a number in quotes, and a number for a text") {
  CHECK(from_json<Shipment>(R"({"id":"9007199254740993","post_code":4051.10,"fee":"4.90"})") ==
        R"({"id":9007199254740993,"post_code":"4051.10","fee":4.9,"at":null})");
  CHECK(from_json<Shipment>(R"({"id":1,"post_code":NaN,"fee":"","at":""})") == R"({"id":1,"post_code":null,"fee":null,"at":null})");
  using Labels = std::map<std::string, std::string>;
  CHECK(from_json<Labels>(R"({"floor":3,"fragile":true,"n":123456789012345678901234567890})") ==
        R"({"floor":"3","fragile":"true","n":"123456789012345678901234567890"})");
  CHECK(from_json<bool>(R"("True")") == "true");
  CHECK(from_json<std::uint8_t>(R"("256")") == "in:1:1: '256' is out of range for the line (uint8)");
  CHECK(from_json<int>(R"("4.90")") == "in:1:1: '4.90' is not an integer for the line (int32)");
}

TEST_CASE("NaN, infinities and half an emoji do not spoil a row") {
  for (const std::string other : {"NaN", "[Infinity,-Infinity,1e999]", R"("thanks \ud83d")", R"({"\ude00":"\ud83d\ud83d\ude00"})"}) {
    CAPTURE(other);
    CHECK(from_json<Shipment>(R"({"other":)" + other + R"(,"id":1,"post_code":"NaN \\ud83d"})") ==
          R"({"id":1,"post_code":"NaN \\ud83d","fee":null,"at":null})");
  }
  CHECK(from_json<std::string>(R"("\ud83d\ude00 \ud83d")") == "\"😀 \xEF\xBF\xBD\"");
  CHECK(std::isnan(*JsonFormat<double>().reader("in").parse({.text = "NaN"})));
  CHECK(*JsonFormat<float>().reader("in").parse({.text = "-Infinity"}) == -HUGE_VALF);
  CHECK(has(from_json<Shipment>(R"({"id":NaN})").text, "NaN is not an integer"));
}

TEST_CASE("numbers are written in plain digits") {
  for (const auto& [number, text] : std::initializer_list<std::pair<double, const char*>>{{300000, "300000"},
                                                                                          {0.0005, "0.0005"},
                                                                                          {-1.25e-7, "-0.000000125"},
                                                                                          {249999.99, "249999.99"},
                                                                                          {1.5e20, "150000000000000000000"},
                                                                                          {1e21, "1e+21"},
                                                                                          {1e-8, "1e-08"}}) {
    CHECK(message_of(number, RowFormat::Json) == text);
    CHECK(message_of(Shipment{1, {}, number, {}}, RowFormat::Csv) == std::string("1,,") + text + ",");
  }
  CHECK(message_of(3.3e10F, RowFormat::Json) == "33000000000");
}

TEST_CASE("a decimal comma is written as it is read") {
  CHECK(message_of(Shipment{1, "a.b", 2.5, {}}, RowFormat::Csv, {.delimiter = ';', .decimal_point = ','}) == "1;a.b;2,5;");
  CHECK(message_of(fare(), RowFormat::Csv, {.decimal_point = ','})
            .starts_with("\"249999,90\",\"-1234567890123456789012345678,0123456789\","));
}

TEST_CASE("decimals, dates, fine times and symbols are read and written exactly") {
  CHECK(message_of(fare(), RowFormat::Csv) ==
        "249999.90,-1234567890123456789012345678.0123456789,2024-04-17,09:30:00.000000001,2024-04-17T07:30:00.123456Z,OffPeak");
  CHECK(message_of(fare(), RowFormat::Json) ==
        R"({"price":249999.90,"total":-1234567890123456789012345678.0123456789,"day":"2024-04-17","clock":"09:30:00.000000001",)"
        R"("at":"2024-04-17T07:30:00.123456Z","tariff":"OffPeak"})");
  CHECK(message_of(fare().at, RowFormat::Json, {.times = TimeStyle::Milliseconds}) == "1713339000123.456");
  CHECK(message_of(static_cast<Tariff>(7), RowFormat::Json) == "7");
  CHECK(
      from_csv<Fare>("price,total,day,clock,at,tariff", "+4.9,3e2,20240417,9:30 PM,17/Apr/2024:09:30:00.000000001 +0200,OFF_PEAK") ==
      R"({"price":4.90,"total":300.0000000000,"day":"2024-04-17","clock":"21:30:00","at":"2024-04-17T07:30:00.000000001Z","tariff":"OffPeak"})");
  CHECK(from_json<Timestamp>("1713339000123456789", {}, {.time_unit = TimeUnit::Nanoseconds}) == R"("2024-04-17T07:30:00.123456789Z")");
  CHECK(from_json<Timestamp>("1713339000.123456789", {}, {.time_unit = TimeUnit::Seconds}) == R"("2024-04-17T07:30:00.123456789Z")");
  CHECK(has(from_json<Timestamp>("1713339000").warnings, "it looks like seconds"));
}

TEST_CASE("an exact value is not rounded or cut without a word") {
  using Money = Decimal<5, 2>;
  CHECK(has(from_json<Money>("123.41999999999999").text, "has more than 2 digits after the point"));
  CHECK(from_json<Money>("123.41999999999999", {.rounding = Rounding::HalfAwayFromZero}) == "123.42");
  CHECK(from_json<Money>("1234", {.rounding = Rounding::HalfAwayFromZero}).text.starts_with("in:1:1: 1234 "));
  CHECK(from_json<Date>(R"("2024-04-17 00:00:00")") == R"("2024-04-17")");
  CHECK(has(from_json<Date>(R"("2024-04-17 09:30:00")").text, "is not a date"));
  CHECK(has(from_json<Tariff>(R"("Peak")").text, "'Peak' is not one of Flat, OffPeak"));
}

TEST_CASE("times have the notation's format and zone, or their field's format") {
  const Notation notation{
      .time_format = "%b %-d, %Y %T.%f", .time_zone = "Europe/Zurich", .formats = {{"day", "%d.%m.%Y"}, {"clock", "%Hh%M %S.%f"}}};
  CHECK(has(message_of(fare(), RowFormat::Csv, notation), R"(,17.04.2024,09h30 00.000000001,"Apr 17, 2024 09:30:00.123456000",)"));
  CHECK(has(message_of(fare(), RowFormat::Json, notation), R"("day":"17.04.2024")"));
  CHECK(message_of(fare().at, RowFormat::Json, {.time_zone = "Asia/Kolkata"}) == R"("2024-04-17T13:00:00.123456+05:30")");
  CHECK(message_of(EventTime{1'713'339'000'000}, RowFormat::Json, {.time_format = "%s"}) == "1713339000");
  CHECK(from_json<EventTime>("240417", {.time_format = "%y%m%d"}) == R"("2024-04-17T00:00:00Z")");
  CHECK(from_json<EventTime>("1713339000000", {.time_zone = "Europe/Zurich"}) == R"("2024-04-17T07:30:00Z")");
  CHECK(from_json<EventTime>("202404170930", {.time_zone = "Europe/Zurich"}, {.time_unit = TimeUnit::Date}) == R"("2024-04-17T07:30:00Z")");
  CHECK(has(from_csv<Shipment>("id,at", "1,2024-04-17", {.time_format = "%D"}).text, "is not a time of the format '%D' for field 'at'"));
  CHECK(has(from_csv<Shipment>("id,at", "1,04/05/2024").text, ".time_format"));
}

TEST_CASE("the first time that a change of clocks has doubled or skipped gets a warning") {
  CHECK(from_json<EventTime>(R"("2024-10-27 02:30")", {.time_zone = "Europe/Zurich"}).warnings ==
        "in: '2024-10-27 02:30' is in the hour that occurs twice when clocks are put back; such times are read as the first\n");
  CHECK(has(from_csv<Shipment>("id,at", "1,2024-03-31T02:30[Europe/Zurich]").warnings, "in the hour that is skipped"));
}

TEST_CASE("a JsonText takes any value, with its digits as they are written") {
  CHECK(from_json<Envelope>(R"({"payload": { "a" : [1.50, "b c", NaN, {}] }, "extra": null})") ==
        R"({"payload":{"a":[1.50,"b c",null,{}]},"extra":null})");
  using Labels = std::map<std::string, JsonText>;
  CHECK(from_json<Labels>(R"({"a":3,"b":"3","c":null,"d":[true],"e":Infinity})") == R"({"a":3,"b":"3","c":null,"d":[true],"e":null})");
  CHECK(message_of(Envelope{"{\n \"a\": 1\n}", "no JSON"}, RowFormat::Json) == R"({"payload":{"a":1},"extra":"no JSON"})");
  CHECK(message_of(Envelope{R"({"a":1})", {}}, RowFormat::Csv) == R"("{""a"":1}",)");
  CHECK(has(from_csv<Envelope>("payload", "{a").text, "'{a' is not JSON for field 'payload'"));
}

TEST_CASE("text that a spreadsheet would compute is escaped by option, and comes back") {
  const auto written = [](const char* text) {
    return message_of(Shipment{-1, text, -2.5, {}}, RowFormat::Csv, {.formulas = CsvFormulas::Escape});
  };
  CHECK(written("=6*7") == "-1,'=6*7,-2.5,");
  CHECK(written("@SUM(1,2)") == "-1,\"'@SUM(1,2)\",-2.5,");
  CHECK(written(" +41 61") == "-1,' +41 61,-2.5,");
  CHECK(written("'-1") == "-1,''-1,-2.5,");
  CHECK(written("'tis 6=7") == "-1,'tis 6=7,-2.5,");
  CHECK(message_of(Shipment{1, "=6*7", {}, {}}, RowFormat::Csv) == "1,=6*7,,");
}

TEST_CASE("a message of text comes with the time that stands in it") {
  const MessageFormat format{.format = RowFormat::Text, .notation = {.time_format = "%d.%m.%Y"}};
  CHECK(outcome_of<TimedLine>(*make_message_parser("in", value_type<TimedLine>(), format), "on 17.04.2024") ==
        R"({"time":"2024-04-17T00:00:00Z","text":"on 17.04.2024"})");
}

TEST_CASE("what the sinks of files write in a notation, their sources read") {
  using namespace weir::testing;
  const TemporaryDirectory directory;
  const Notation notation{.names = {{"price", "=Cost $"}},
                          .time_format = "%d.%m.%Y %T,%f",
                          .time_zone = "America/New_York",
                          .delimiter = ';',
                          .decimal_point = ',',
                          .formulas = CsvFormulas::Escape};
  Pipeline pipeline("fares");
  const auto fares = pipeline.source("fares", collection<Fare>({fare()}));
  fares.sink("csv", CsvFile{.path = directory / "one.csv", .notation = notation});
  fares.sink("json", JsonFile{.path = directory / "one.json", .notation = notation});
  fares.sink("rows", RowFile{.path = directory / "two.csv", .notation = notation});
  fares.sink("parts", Files{.directory = directory / "parts", .format = RowFormat::Json, .notation = notation});
  PlanRunner job(pipeline.graph(), {.parallelism = 1}, 1);
  job.run();
  job.trigger();
  job.run([&] { return job.checkpoint() != nullptr; });
  job.publish();
  job.run();
  const auto read = [](const auto& source) {
    TaskHarness task(file_trials::reader_of(source));
    task.run();
    return task.take<Fare>().at(0).record == fare();
  };
  for (const char* name : {"one.csv", "two.csv"}) CHECK(read(Csv<Fare>{.path = directory / name, .notation = notation}));
  for (const char* name : {"one.json", "parts"}) CHECK(read(JsonLines<Fare>{.path = directory / name, .notation = notation}));
}

TEST_CASE("a format that confuses month and minute reads no time") {
  for (const char* format : {"%Y-%M-%d %H:%M", "%Y-%m-%d %H:%m"}) {
    CHECK(has(from_json<EventTime>(R"("2024-04-17 09:05")", {.time_format = format}).text, "; %m is the month, %M the minute"));
  }
  CHECK(has(from_csv<Shipment>("id,at", "1,17.04.2024", {.time_format = "%d.%M.%Y"}).text, "; %m is the month, %M the minute"));
  CHECK(from_json<EventTime>(R"("2024-04-17 09")", {.time_format = "%F %H"}) == R"("2024-04-17T09:00:00Z")");
}

}  // namespace notation_test
