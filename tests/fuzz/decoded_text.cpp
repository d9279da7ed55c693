// Random text in random members, read in random pieces. From any stored position on it gives the lines that follow, and when bytes are
// changed or missing it either gives the same lines or fails.
#include <doctest/doctest.h>

#include <optional>
#include <random>
#include <vector>

#include <weir/connectors/json_document.hpp>
#include <weir/connectors/stream_text.hpp>
#include <weir/connectors/text_lines.hpp>

using namespace weir;

namespace decoded_text_fuzz {

class HaltingBytes final : public ByteInput {
 public:
  HaltingBytes(std::string bytes, std::uint64_t seed) : bytes_(std::move(bytes)), random_(seed) {}

  Bytes at(std::uint64_t offset, std::size_t most) override {
    if (random_() % 4 == 0) return {.wait = ReadResult::cannot_read()};
    return {
        std::string_view(bytes_).substr(std::min<std::size_t>(offset, bytes_.size()), std::min<std::size_t>(most, 16 + random_() % 40))};
  }

 private:
  std::string bytes_;
  std::mt19937_64 random_;
};

struct Read {
  std::vector<std::string> lines;
  std::vector<FilePosition> behind;  // each of them, as stored
};

Read read_from(const std::string& bytes, const FilePosition& from, std::uint64_t seed, RowContent content = RowContent::Any) {
  StreamText text({.name = "file", .content = content}, std::make_unique<HaltingBytes>(bytes, seed));
  text.start_at(from);
  LineScanner scanner = TextFormat().scanner();
  Read read;
  for (bool ended = false; !ended;) {
    const TextStep step = text.next({scanner.position()});
    ended = step.kind == TextStep::Kind::End;
    if (step.kind == TextStep::Kind::Begin) scanner = TextFormat().scanner(step.begin);
    if (ended) scanner.finish();
    else scanner.feed(step.text);
    while (const auto row = scanner.next()) {
      read.lines.emplace_back(row->text);
      read.behind.push_back(text.stored(scanner.position()));
    }
  }
  return read;
}

}  // namespace decoded_text_fuzz

TEST_CASE("compressed text is continued at any row, and never read short without a failure") {
  using namespace decoded_text_fuzz;
  for (std::uint64_t seed = 1; seed <= 1'500; ++seed) {
    CAPTURE(seed);
    std::mt19937_64 random(seed);
    const Compression compression = seed % 2 == 0 ? Compression::Gzip : Compression::Zstd;
    std::string plain;
    std::string bytes;
    std::size_t last_member = 0;
    for (auto members = 1 + random() % 4; members > 0; --members) {
      std::string text(random() % 40, '\0');
      for (char& c : text) c = "\n\nabcdefgh"[random() % 10];
      plain += text;
      last_member = bytes.size();
      bytes += compressed(compression, text);
    }
    const Read whole = read_from(bytes, {}, seed);
    REQUIRE(whole.lines == read_from(plain, {}, seed).lines);
    if (!whole.lines.empty()) {
      const auto row = static_cast<std::ptrdiff_t>(random() % whole.lines.size());
      REQUIRE(read_from(bytes, *(whole.behind.begin() + row), seed + 1).lines ==
              std::vector(whole.lines.begin() + row + 1, whole.lines.end()));
    }
    const std::size_t at = last_member + 4 + random() % (bytes.size() - last_member - 4);
    REQUIRE_THROWS_AS(read_from(bytes.substr(0, at), {}, seed), PermanentFailure);
    bytes[at] = static_cast<char>(bytes[at] ^ (1 << random() % 8));
    const auto lines_if_any = [&]() -> std::optional<std::vector<std::string>> {
      try {
        return read_from(bytes, {}, seed).lines;
      } catch (const PermanentFailure&) {
        return std::nullopt;
      }
    };
    REQUIRE(lines_if_any().value_or(whole.lines) == whole.lines);
  }
}

TEST_CASE("objects in an array become lines however they are laid out, from any row on, and an array that is cut is not read short") {
  using namespace decoded_text_fuzz;
  const auto objects_of = [](const Read& read) {
    std::vector<std::string> objects;
    for (const std::string& line : read.lines) {
      if (std::string object = compact_json(line); !object.empty()) objects.push_back(std::move(object));
    }
    return objects;
  };
  for (std::uint64_t seed = 1; seed <= 3'000; ++seed) {
    std::mt19937_64 random(seed);
    const auto any_of = [&](std::initializer_list<const char*> texts) { return std::string(texts.begin()[random() % texts.size()]); };
    const auto gap = [&] { return any_of({"", "", " ", "\n", "\r\n  ", "\n\n\t"}); };
    std::vector<std::string> objects;
    std::string file = any_of({"", "\xEF\xBB\xBF"}) + "[" + gap();
    for (auto left = 1 + random() % 5; left > 0; --left) {
      const std::string object =
          "{" + gap() + "\"a\":" + gap() + any_of({"1", R"("]},\"")", R"("\\")", "[{},\n[]]", "\"é\""}) + gap() + "}";
      objects.push_back(compact_json(object));
      file += object + gap() + (left > 1 ? "," : "]") + gap();
    }
    CAPTURE(file);
    const std::string bytes = seed % 2 == 0 ? file : compressed(Compression::Gzip, file);
    const Read whole = read_from(bytes, {}, seed, RowContent::JsonObjects);
    REQUIRE(objects_of(whole) == objects);
    const auto row = static_cast<std::ptrdiff_t>(random() % objects.size());
    REQUIRE(objects_of(read_from(bytes, *(whole.behind.begin() + row), seed + 1, RowContent::JsonObjects)) ==
            std::vector(objects.begin() + row + 1, objects.end()));
    const std::string cut = file.substr(0, file.find('[') + 1 + random() % (file.rfind(']') - file.find('[')));
    const auto is_noticed = [&] {
      try {
        return JsonDocument().parse(objects_of(read_from(cut, {}, seed, RowContent::JsonObjects)).back()).has_value();
      } catch (const PermanentFailure&) {
        return true;
      }
    };
    REQUIRE(is_noticed());
  }
}
