// Damaged scripts are refused with a place, or parsed to a tree whose text parses to the same text again; and what parses is planned or
// refused, never met with a Bug. The samples are the scripts of tests/sql/cases.
#include <doctest/doctest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <random>

#include <weir/sql/parser.hpp>
#include <weir/sql/script.hpp>

#include "support/build_paths.hpp"
#include "support/effort.hpp"
#include "support/seeds.hpp"

using namespace weir;
using namespace weir::sql;

namespace sql_scripts_fuzz {

using Words = std::vector<std::string>;

std::string named(const std::string& name) { return name; }

/// Each script as its statements, and each of those as its words.
std::vector<std::vector<Words>> samples() {
  std::vector<std::filesystem::path> files;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(testing::source_dir() + "/tests/sql/cases")) {
    if (entry.path().extension() == ".sql") files.push_back(entry.path());
  }
  std::ranges::sort(files);
  std::vector<std::vector<Words>> scripts;
  for (const std::filesystem::path& file : files) {
    std::ifstream in(file);
    ScriptText text("sample", {std::istreambuf_iterator<char>(in), {}});
    std::vector<Words>& statements = scripts.emplace_back(1);
    for (const Token& token : tokens_of(text, named)) {
      if (token.location.begin == token.location.end) continue;
      statements.back().push_back(text.text().substr(token.location.begin, token.location.end - token.location.begin));
      if (statements.back().back() == ";") statements.emplace_back();
    }
    std::erase(statements, Words());
    if (statements.empty()) scripts.pop_back();
  }
  return scripts;
}

template <class T>
const T& any_of(const std::vector<T>& all, std::mt19937_64& random) {
  return all[random() % all.size()];
}

/// Puts a few words of `other` in the place of a few of its own, and now and then changes a byte.
Words damaged(Words words, const Words& other, std::mt19937_64& random) {
  for (auto hits = 1 + random() % 2; hits > 0 && !words.empty(); --hits) {
    const auto at = words.begin() + static_cast<std::ptrdiff_t>(random() % words.size());
    const auto from = other.begin() + static_cast<std::ptrdiff_t>(random() % other.size());
    const auto count = [&](std::ptrdiff_t most) {
      return std::min<std::ptrdiff_t>(most, random() % 2 == 0 ? 1 : static_cast<int>(random() % 6));
    };
    constexpr std::string_view kSigns = "'`\"(),.*-+$/{}\\0e_ \n\xc3\xff";
    if (random() % 8 == 0) (*at)[random() % at->size()] = kSigns[random() % kSigns.size()];
    else words.insert(words.erase(at, at + count(words.end() - at)), from, from + count(other.end() - from));
  }
  return words;
}

std::string text_of_words(const Words& words) {
  std::string text;
  for (const std::string& word : words) text += word + " ";
  return text + "\n";
}

/// Nothing if it is refused.
std::optional<std::string> printed(const std::string& script) {
  ScriptText text("fuzzed", script);
  const ParsedScript parsed = parse_script(text, named);
  for (const SqlError& error : parsed.errors) REQUIRE_MESSAGE(error.location().end <= script.size(), script);
  if (!parsed.errors.empty()) return std::nullopt;
  std::string all;
  for (const syntax::Statement& statement : parsed.statements) all += text_of(statement) + ";\n";
  return all;
}

TEST_CASE("a damaged statement is refused, or comes back from its own text") {
  const int rounds = testing::effort<int>(6'000, 30'000);
  const auto scripts = samples();
  const testing::Seeds seeds(1);
  for (std::uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
    std::mt19937_64 random(seed);
    int taken = 0;
    for (int round = 0; round < rounds; ++round) {
      const Words& sample = any_of(any_of(scripts, random), random);
      const std::string script = text_of_words(damaged(sample, round % 2 == 0 ? sample : any_of(any_of(scripts, random), random), random));
      const auto once = printed(script);
      if (!once) continue;
      ++taken;
      REQUIRE_MESSAGE(printed(*once).value_or("refused") == *once, "WEIR_SEED=", seed, " ", script);
    }
    CHECK(taken > rounds / 20);
    CHECK(taken < rounds - rounds / 10);
  }
}

TEST_CASE("a damaged script that parses is planned or refused") {
  const int rounds = testing::effort<int>(250, 1000);
  const auto scripts = samples();
  const rows::TableConnectors connectors = rows::builtin_connectors();
  const testing::Seeds seeds(1);
  for (std::uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
    std::mt19937_64 random(seed);
    int planned = 0;
    for (int round = 0; round < rounds;) {
      const std::vector<Words>& sample = any_of(scripts, random);
      const Words& chosen = any_of(sample, random);
      const std::string changed = text_of_words(damaged(chosen, any_of(sample, random), random));
      if (!printed(changed)) continue;
      ++round;
      std::string script;
      for (const Words& statement : sample) script += &statement == &chosen ? changed : text_of_words(statement);
      try {
        const PlannedScript made = plan_script({"fuzzed", script}, named, connectors);
        for (const ScriptJob* job : made.jobs()) job->planned.graph.validate();
        ++planned;
      } catch (const ScriptErrors&) {
        continue;
      } catch (const std::exception& other) {
        FAIL_CHECK(std::string(other.what()), " WEIR_SEED=", seed, " ", changed);
      }
    }
    CHECK(planned > rounds / 20);
  }
}

}  // namespace sql_scripts_fuzz
