// The readers and writers of connectors/scan against the general ones, with every instruction set that this processor has.
#include <doctest/doctest.h>

#include <charconv>
#include <random>

#include <nlohmann/json.hpp>

#include <weir/base/digits.hpp>
#include <weir/connectors/csv_cells.hpp>
#include <weir/connectors/csv_format.hpp>
#include <weir/connectors/direct_json.hpp>
#include <weir/connectors/json_format.hpp>
#include <weir/connectors/json_projection.hpp>
#include <weir/connectors/json_usual.hpp>
#include <weir/rows/characters.hpp>
#include <weir/tables/json_columns.hpp>

#include "support/effort.hpp"

using namespace weir;

namespace vector_paths_fuzz {

using Texts = std::vector<std::string>;

struct Counted {
  std::int64_t count = 0;
};
WEIR_RECORD(Counted, count);

std::uint64_t rounds(std::uint64_t base) { return testing::effort(base / 4, 30 * base); }

class Draw {
 public:
  explicit Draw(std::uint64_t seed) : random_(seed) {}

  std::uint64_t bits() { return random_(); }
  std::size_t below(std::size_t limit) { return random_() % limit; }
  std::string one_of(std::initializer_list<const char*> texts) { return texts.begin()[below(texts.size())]; }
  std::string text(std::initializer_list<const char*> pieces) {
    std::string made;
    for (auto left = below(5); left > 0; --left) made += below(2) == 0 ? one_of(pieces) : std::string(below(below(4) == 0 ? 140 : 9), 'x');
    return made;
  }
  std::string number() {
    std::string made = one_of({"", "", "-"});
    made += std::to_string(bits() >> (below(2) == 0 ? 54 : below(64)));
    return made + one_of({"", "", "", "", ".0", ".25", ".000123456", "e5", ".5E-12"});
  }
  std::string damaged(std::string text) {
    const std::string piece = one_of({"",  "",  "\"", "\\", ",",  ":",  "{",  "}",    "[",        "]", "0",    "-",
                                      ".", "e", "+",  " ",  "\n", "\r", "\t", "\xff", "\xe2\x82", "u", "null", "e400"});
    const std::size_t at = std::min(below(2) == 0 ? below(text.size()) : text.find_first_not_of('x', below(text.size())), text.size());
    return text.replace(at, below(3), piece);
  }

  std::string json(int depth) {
    switch (below(depth == 0 ? 4 : 6)) {
      case 0: return one_of({"null", "true", "false", "0"});
      case 1: return number();
      case 4: return '[' + several([&] { return json(depth - 1); }) + one_of({"]", " ]"});
      case 5: return '{' + several([&] { return '"' + name() + "\":" + json(depth - 1); }) + '}';
      default: return '"' + text({"\\\\", "\\\"", "\\n", "\\u00e9", "\\ud83d\\ude00", "é", "😀", "}", ",\\\"a\\\":"}) + '"';
    }
  }
  /// So wide that a projection pays.
  std::string wide(const std::string& members) {
    std::string row = R"({"n":)" + std::to_string(below(1000)) + R"(,"w":null,"rest":)" + json(2) + members + R"(,"many":[)";
    for (int i = 0; i < 40; ++i) row += "1,";
    return row + number() + one_of({"]}", "] } "});
  }

  std::string csv_cell(char delimiter) {
    if (below(2) == 0) return text({"é", " ", "7"});
    return '"' + text({"\"\"", "\n", "\r\n", "é", std::string(1, delimiter).c_str()}) + '"';
  }

 private:
  std::string name() {
    if (below(40) == 0) return std::to_string(below(500));
    return one_of({"all", "some", "x", "ü", "a name that is longer than two of the blocks that are compared at once"});
  }
  std::string several(const std::function<std::string()>& make) {
    std::string made;
    for (auto left = below(4); left > 0; --left) made += make() + (left > 1 ? one_of({",", ",", ", "}) : "");
    return made;
  }

  std::mt19937_64 random_;
};

JsonInterest by_name(std::span<const std::string_view> path) {
  return path.back() == "all" ? JsonInterest::All : path.back() == "some" ? JsonInterest::Some : JsonInterest::None;
}

nlohmann::json wanted_of(const nlohmann::json& value) {
  if (!value.is_object()) return value;
  auto wanted = nlohmann::json::object();
  if (value.contains("all")) wanted["all"] = value["all"];
  if (value.contains("some")) wanted["some"] = wanted_of(value["some"]);
  return wanted;
}

struct Owner {
  std::string name;
  std::optional<double> share;
};
WEIR_RECORD(Owner, name, share);

struct Narrow {
  double unit_price = 0;
  std::optional<Owner> owner;
  JsonText payload;
};
WEIR_RECORD(Narrow, unit_price, owner, payload);

struct Cells {
  std::string name;
  double real = 0;
  std::int32_t small = 0;
  std::int64_t large = 0;
  std::optional<Text> note;
  Text label;
};
WEIR_RECORD(Cells, name, real, small, large, note, label);

struct Kinds {
  std::int64_t large = 0;
  std::int32_t small = 0;
  double real = 0;
  bool flag = false;
  std::string name;
  Text label;
  EventTime at;
  std::optional<double> maybe = 7;
  std::optional<std::string> note;
  std::optional<Owner> owner;
  std::optional<std::vector<std::int64_t>> counts;
};
WEIR_RECORD(Kinds, large, small, real, flag, name, label, at, maybe, note, owner, counts);

/// The members of a right row, each behind a comma.
std::string members_of_kinds(Draw& draw) {
  const auto text = [&] {
    return '"' + draw.text({"\\\\", "\\\"", "\\n", "\\b", "\\/", "\\\\\\\\\\\"", "é", draw.below(9) == 0 ? "\\u00e9" : "u"}) + '"';
  };
  const auto or_null = [&](const std::string& value) { return draw.below(3) == 0 ? "null" : value; };
  std::string row = R"(,"large":)" + std::to_string(static_cast<std::int64_t>(draw.bits()) >> draw.below(64));
  row += R"(,"small":)" + std::to_string(static_cast<std::int32_t>(draw.bits()) >> draw.below(32)) + R"(,"real":)" + draw.number();
  if (draw.below(4) == 0) row += R"(,"counts":)" + draw.one_of({"null", "[]", "[1]", "[2,3]"});
  row +=
      R"(,"flag":)" + draw.one_of({"true", "false"}) + R"(,"other":)" + draw.json(0) + R"(,"name":)" + text() + R"(, "label": )" + text();
  row += R"(,"at":)" + draw.one_of({"1713339000000", R"("2024-04-17T09:30:00Z")"}) + R"(,"maybe":)" + or_null(draw.number());
  return row + R"(,"note":)" + or_null(text()) + R"(,"owner":)" + or_null(R"({"name":)" + text() + "}");
}

/// One in `damaged_among` is damaged, unless that is 0.
std::string lines_of_kinds(Draw& draw, std::size_t lines, std::size_t damaged_among, bool is_wide) {
  const std::string line_end = draw.one_of({"\n", "\n", "\r\n"});
  std::string text;
  for (; lines > 0; --lines) {
    const std::string line = is_wide ? draw.wide(members_of_kinds(draw)) : R"({"n":1)" + members_of_kinds(draw) + '}';
    text += (damaged_among != 0 && draw.below(damaged_among) == 0 ? draw.damaged(line) : line) + line_end;
  }
  return text;
}

std::string json_of(const auto& value) {
  std::string text;
  weir::detail::append_json(text, value, TimeStyle::Iso);
  return text;
}

}  // namespace vector_paths_fuzz

TEST_CASE("a projection takes only JSON, and keeps what is wanted") {
  using namespace vector_paths_fuzz;
  for (const InstructionSet set : supported_instruction_sets()) {
    JsonProjection projection(by_name, set);
    std::size_t taken = 0;
    for (std::uint64_t seed = 1; seed <= rounds(8000); ++seed) {
      Draw draw(seed);
      std::string row = draw.wide(R"(,"some":)" + draw.json(2) + (seed % 3 == 0 ? R"(, "all" : )" + draw.json(2) : ""));
      if (seed % 2 == 0) row = draw.damaged(row);
      const std::string block = row + draw.wide(std::string(usual_json::kPadding, ' '));
      if (seed % 20 == 0) row.resize(draw.below(row.size()));  // its rest lies behind it
      CAPTURE(row);
      const std::vector<char> exact(block.data(), block.data() + row.size() + usual_json::kPadding);  // a sanitizer sees a read beyond it
      projection.pass(SIZE_MAX);
      const auto projected = projection.project({exact.data(), row.size()});
      if (!projected) continue;
      ++taken;
      REQUIRE_FALSE(JsonDocument().parse_leniently(row).has_value());
      const auto whole = nlohmann::json::parse(row, nullptr, false);  // it refuses half a surrogate pair
      if (whole.is_discarded()) continue;
      const auto kept = nlohmann::json::parse(*projected);
      REQUIRE((seed % 2 == 0 ? wanted_of(kept) : kept).dump() == wanted_of(whole).dump());  // damage may put an escape into a name
    }
    CHECK(taken > rounds(4000));
  }
}

TEST_CASE("a projection rests on narrow rows, comes back for wide ones, and goes on through names that never repeat") {
  using namespace vector_paths_fuzz;
  JsonProjection projection(by_name);
  const auto project = [&](const std::string& row) {
    return projection.project({(row + std::string(usual_json::kPadding, ' ')).data(), row.size()}).value_or("");
  };
  for (int i = 0; i < 1100; ++i) REQUIRE(project(R"({"all":1,"other":2})").empty());
  CHECK(projection.is_resting());
  for (int i = 0; i < 12'000; ++i) {
    const auto kept = project(R"({"ids":{")" + std::to_string(i) + R"(":{"a":[1,2,3,4,5,6,7,8,9,10,11,12]}},")" + std::to_string(i % 500) +
                              R"(":0,"all":1})");
    if (i > 4000) REQUIRE(kept == R"({"all":1})");  // the trial in which it learns ends in another rest
  }
}

TEST_CASE("wide rows give the records and the messages of the general reader") {
  using namespace vector_paths_fuzz;
  auto reader = JsonFormat<Narrow>().reader("wide");
  for (std::uint64_t seed = 1; seed <= rounds(10'000); ++seed) {
    Draw draw(seed);
    std::string row = draw.one_of({R"(,"unit_price":)", R"(,"unitPrice":)", R"(,"unit\u005fprice":)", R"(,"unit_price":1,"unit_price":)"});
    row += draw.number() + R"(,"payload":)" + draw.json(1) + R"(,"Owner":)";
    row += seed % 5 == 0 ? draw.json(1) : R"({"age":7,"name":)" + draw.json(0) + draw.one_of({"}", R"(,"share":0.5})"});
    row = draw.wide(row);
    if (seed % 4 == 0) row = draw.damaged(row);
    CAPTURE(row);
    Parsed<Narrow> read = reader.parse({.text = row});
    JsonDocument document;
    TimeNumbers times;
    JsonReading general(document, times);
    Narrow expected;
    if (document.parse_leniently(row)) REQUIRE_FALSE(read.ok());
    else if (general.read(0, value_type<Narrow>(), &expected)) REQUIRE(json_of(*read) == json_of(expected));
    else REQUIRE(read.error().message == general.error("wide", {.text = row}).message);
  }
}

TEST_CASE("lines of JSON that are read together give the records of the general reader, up to one that it refuses") {
  using namespace vector_paths_fuzz;
  for (const InstructionSet set : supported_instruction_sets()) {
    for (const bool is_wide : {false, true}) {
      DirectJson direct(value_type<Kinds>(), set);
      TimeNumbers times(TimeUnit::Milliseconds);
      for (std::uint64_t seed = 1; seed <= rounds(400); ++seed) {
        Draw draw(seed);
        const bool is_damaged = seed % 4 != 0;
        const std::size_t most = seed % 5 == 0 ? 150 : 9;
        const std::string text = lines_of_kinds(draw, most + 1, is_damaged ? most / 2 : 0, is_wide);
        CAPTURE(text);
        std::vector<char> exact(text.begin(), text.end());
        exact.resize(exact.size() + usual_json::kPadding, draw.one_of({"\"", "\\", "7", "\n"})[0]);
        std::vector<Kinds> read;
        const ParsedRows done = direct.read_lines({exact.data(), exact.size()}, most, value_type<std::vector<Kinds>>(), &read, times);
        REQUIRE((read.size() == done.rows && done.lines == done.rows && (is_damaged || done.rows == most)));
        std::size_t begin = 0;
        for (const Kinds& record : read) {
          const std::string_view line = std::string_view(text).substr(begin, text.find('\n', begin) - begin);
          begin += line.size() + 1;
          JsonDocument document;
          Kinds expected;
          REQUIRE_FALSE(document.parse_leniently(line).has_value());
          REQUIRE(JsonReading(document, times).read(0, value_type<Kinds>(), &expected));
          REQUIRE(json_of(record) == json_of(expected));
        }
        REQUIRE(done.bytes == begin);
      }
    }
  }
}

TEST_CASE("a CR that was learned as a blank does not match the end of a line") {
  using namespace vector_paths_fuzz;
  for (const InstructionSet set : supported_instruction_sets()) {
    DirectJson direct(value_type<Counted>(), set);
    TimeNumbers times(TimeUnit::Milliseconds);
    std::string text;
    for (int row = 0; row < 100; ++row) text += "{\"count\":1,\"other\":\r[]}\n";
    text += "{\"count\":1,\"other\":\r\n[]}\n" + std::string(usual_json::kPadding + kMaskBytes, ' ');
    std::vector<Counted> read;
    CHECK(direct.read_lines(text, 200, value_type<std::vector<Counted>>(), &read, times).rows == 100);
  }
}

TEST_CASE("lines of JSON give the same columns, errors and warnings together as one by one") {
  using namespace vector_paths_fuzz;
  using namespace rows;
  const Fields fields = {{"large", DataType::of(TypeId::BigInt)},
                         {"small", DataType::of(TypeId::Int)},
                         {"real", DataType::of(TypeId::Double)},
                         {"counts", DataType::array(DataType::of(TypeId::BigInt))},
                         {"flag", DataType::of(TypeId::Boolean)},
                         {"name", DataType::of(TypeId::VarChar)},
                         {"maybe", DataType::of(TypeId::Double)},
                         {"note", DataType::of(TypeId::VarChar)},
                         {"owner", DataType::row({{"name", DataType::of(TypeId::VarChar)}})}};
  std::vector<FieldPath> wanted(fields.size());
  for (std::uint32_t index = 0; index < fields.size(); ++index) wanted[index] = {index};
  for (std::uint64_t seed = 1; seed <= rounds(150); ++seed) {
    CAPTURE(seed);
    Draw draw(seed);
    const std::string text = lines_of_kinds(draw, 400, 2 + draw.below(100), seed % 2 == 0);
    const std::string padded = text + std::string(usual_json::kPadding, '7');
    JsonRules rules;
    rules.ignores_errors = seed % 3 == 0;
    const auto read = [&](std::size_t together, std::string& said) {
      JsonColumns columns("lines", fields, wanted, rules);
      for (std::size_t at = 0; at < text.size();) {
        at += columns.read_lines(std::string_view(padded).substr(at), together).bytes;
        if (at == text.size()) break;
        const std::size_t end = text.find('\n', at);
        const std::string_view line = std::string_view(text).substr(at, end - at - (end > at && text[end - 1] == '\r' ? 1 : 0));
        const auto error = columns.read({.text = line, .begin = {at, at + 1}});
        said += (error ? error->message : "") + columns.take_warning();
        at = end + 1;
      }
      return columns.columns().take();
    };
    std::array<std::string, 2> said;
    const Vectors expected = read(0, said[0]);
    const Vectors found = read(1000, said[1]);
    REQUIRE(said[1] == said[0]);
    for (std::size_t column = 0; column < fields.size(); ++column) {
      REQUIRE((found[column]->size() == expected[column]->size() && found[column]->size() > 100));
      for (std::size_t row = 0; row < found[column]->size(); ++row) REQUIRE(compare(*found[column], row, *expected[column], row) == 0);
    }
  }
}

TEST_CASE("searching a text finds what string_view finds") {
  using namespace vector_paths_fuzz;
  for (std::uint64_t seed = 1; seed <= rounds(30'000); ++seed) {
    Draw draw(seed);
    const auto letters = [&](std::size_t most) {
      std::vector<char> exact(draw.below(most));
      for (char& letter : exact) letter = "aab\xc3"[draw.below(seed % 4 + 1)];
      return exact;
    };
    const std::vector<char> text = letters(70);
    const std::vector<char> part = letters(seed % 2 == 0 ? 5 : 20);
    const std::string_view whole(text.begin(), text.end());
    const std::string_view wanted(part.begin(), part.end());
    const std::size_t from = draw.below(2) * draw.below(75);
    REQUIRE(rows::characters::find(whole, wanted, from) == whole.find(wanted, from));
  }
}

TEST_CASE("every instruction set reads the numbers that from_chars reads") {
  using namespace vector_paths_fuzz;
  for (std::uint64_t seed = 1; seed <= rounds(30'000); ++seed) {
    Draw draw(seed);
    std::string text = draw.number() + (seed % 3 == 0 ? std::to_string(draw.bits() >> draw.below(64)) : "");
    text = (seed % 4 == 0 ? draw.damaged(text) : text) + ',' + std::string(CsvCells::kPadding, '7');
    CAPTURE(text);
    for (const InstructionSet set : supported_instruction_sets()) {
      const auto check = [&]<class Number>(Number, auto read) {
        Number found = 0;
        Number expected = 0;
        const char* const end = with_masks(set, [&](auto masks) { return read(masks, found); });
        if (end == nullptr) return;
        const auto [their_end, error] = std::from_chars(text.data(), text.data() + text.size(), expected);
        REQUIRE(
            (error == std::errc() && their_end == end && std::bit_cast<std::uint64_t>(found) == std::bit_cast<std::uint64_t>(expected)));
      };
      check(0.0, [&]<class Masks>(Masks, double& real) { return usual_json::read_real<Masks>(text.data(), real); });
      check(0L,
            [&]<class Masks>(Masks, std::int64_t& whole) { return usual_json::read_integer<std::int64_t, Masks>(text.data(), &whole); });
    }
  }
}

TEST_CASE("masks find the rows, lines and cells that the scanner of CSV finds") {
  using namespace vector_paths_fuzz;
  for (std::uint64_t seed = 1; seed <= rounds(10'000); ++seed) {
    Draw draw(seed);
    const char delimiter = ",;\t"[seed % 3];
    const CsvQuotes quotes = seed % 10 == 0 ? CsvQuotes::Plain : CsvQuotes::Enclose;
    const std::size_t width = 2 + draw.below(seed % 7 == 0 ? 90 : 5);
    std::string text;
    const std::size_t lines = seed % 25 < 2 ? 90 : 3;
    for (std::size_t cell = 1; cell <= lines * width; ++cell) {
      if (draw.below(width) < 5) text += draw.csv_cell(delimiter);
      text += cell % width == 0 ? draw.one_of({"\n", "\r\n"}) : std::string(1, delimiter);
    }
    text = (seed % 2 == 0 ? draw.damaged(text) : text) + std::string(seed % 4 == 0 ? draw.below(160) : 160, 'x');
    CAPTURE(text);
    const std::vector<char> exact(text.begin(), text.end());
    for (const InstructionSet set : supported_instruction_sets()) {
      CsvScanner scanner(CsvRule(delimiter, quotes));
      scanner.feed(text);
      CsvCells cells({delimiter, quotes == CsvQuotes::Plain ? std::nullopt : std::optional('"')}, width, set);
      const ParsedRows done = cells.for_blocks({exact.data(), exact.size()}, 99, [&](std::size_t rows) {
        for (std::size_t number = 0; number < rows; ++number) {
          const Row row = scanner.next().value();
          std::string scratch;
          CsvFields fields(row.text, delimiter, scratch, quotes);
          Texts expected;
          Texts found;
          while (const auto field = fields.next()) expected.push_back((field->quoted ? "quoted " : "") + std::string(field->text));
          for (std::size_t i = 0; i < width; ++i) {
            const CsvField cell = cells.column(i)[number];
            found.push_back((cell.quoted ? "quoted " : "") + std::string(cell.text));
          }
          REQUIRE((found == expected && fields.fault() == CsvRowFault::None && is_utf8(row.text)));
        }
        return rows;
      });
      REQUIRE(scanner.position() == FilePosition{done.bytes, done.lines + 1});
      if (seed % 2 == 1) REQUIRE(done.rows == lines);
    }
  }
}

TEST_CASE("usual rows of CSV give the records of careful reading, and are written as the general writers would") {
  using namespace vector_paths_fuzz;
  const CsvFormat<Cells> format({.header = CsvHeader::None});
  const auto parser = format.make_parser("cells");
  std::size_t taken = 0;
  for (std::uint64_t seed = 1; seed <= rounds(20'000); ++seed) {
    Draw draw(seed);
    std::string text = draw.csv_cell(',') + ',' + draw.number() + ",\"" + draw.number() + "\"," + draw.number();
    text += ',' + draw.csv_cell(',') + ',' + draw.csv_cell(',') + '\n';
    text = (seed % 2 == 0 ? draw.damaged(text) : text) + std::string(160, '7');
    CAPTURE(text);
    std::vector<Cells> all;
    if (parser->parse_usual_rows(text, 1, value_type<std::vector<Cells>>(), &all).rows == 0) continue;
    const Cells* const read = &all.at(0);
    ++taken;
    const auto carefully = [&](const std::string& rows) {
      CsvScanner scanner = format.scanner();
      scanner.feed(rows);
      return json_of(*format.reader("cells").parse(scanner.next().value()));
    };
    REQUIRE(json_of(*read) == carefully(text));
    REQUIRE(json_of(*read) == R"({"name":)" + json_of(read->name) + R"(,"real":)" + json_of(read->real) + R"(,"small":)" +
                                  json_of(read->small) + R"(,"large":)" + json_of(read->large) + R"(,"note":)" + json_of(read->note) +
                                  R"(,"label":)" + json_of(read->label) + "}");
    std::string written;
    format.append(written, *read);
    REQUIRE(carefully(written) == json_of(*read));
  }
  CHECK(taken > rounds(2000));
}

TEST_CASE("numbers have the digits of to_chars") {
  using namespace vector_paths_fuzz;
  std::vector<char> ours(kDigitsRoom);
  std::vector<char> theirs(kDigitsRoom);
  const auto check = [&](const char* end, auto... number) {
    const char* const their_end = std::to_chars(theirs.data(), theirs.data() + theirs.size(), number...).ptr;
    REQUIRE(std::string_view(ours.data(), end) == std::string_view(theirs.data(), their_end));
  };
  for (const std::int64_t edge : {INT64_MIN, INT64_MAX, 0L, 99'999'999L, 100'000'000L, 10'000'000'000'000'000L})
    check(write_digits(ours.data(), edge), edge);
  Draw draw(1);
  for (std::uint64_t round = 0; round < rounds(200'000); ++round) {
    const std::int64_t whole = static_cast<std::int64_t>(draw.bits()) >> draw.below(64);
    check(write_digits(ours.data(), whole), whole);
    const double decimal = static_cast<double>(whole) * kPowersOfTen[round % 8 == 0 ? 14 : 0] / kPowersOfTen[draw.below(23)];
    for (const double real :
         {decimal, std::nextafter(decimal, 0), std::ldexp(static_cast<double>(whole), -static_cast<int>(draw.below(60)))}) {
      if (fits_fixed(real)) check(write_fixed(ours.data(), real), real, std::chars_format::fixed);
      const auto narrow = static_cast<float>(real);
      if (fits_fixed(narrow)) check(write_fixed(ours.data(), narrow), narrow, std::chars_format::fixed);
    }
  }
}
