// Pattern<T> against the answers of Flink CEP in patterns/cases.txt, which patterns/cases.py writes and explains. Each case runs straight
// through, and again with a watermark and a restore at another parallelism before each record.
//
// WEIR_PATTERN_CASES names another file of cases. With WEIR_PATTERN_ANSWERS, Weir's answers are written to that file and not compared.
#include <doctest/doctest.h>

#include <algorithm>
#include <cstdlib>
#include <deque>
#include <fstream>
#include <iterator>
#include <sstream>

#include <weir/operators/find_pattern.hpp>
#include <weir/testing/harness.hpp>
#include "support/build_paths.hpp"

using namespace weir;

namespace {

struct Letter {
  std::string name;
  std::int64_t value = 0;
  EventTime time;
};
WEIR_RECORD(Letter, name, value, time);

using Letters = Pattern<Letter>;

std::vector<std::string> parts_of(const std::string& text, char separator) {
  std::vector<std::string> parts;
  std::istringstream in(text);
  for (std::string part; std::getline(in, part, separator);) parts.push_back(part);
  return parts;
}

/// The grammar is in patterns/cases.py.
class PatternText {
 public:
  explicit PatternText(const std::string& text) {
    for (const std::string& word : parts_of(text, ' ')) words_.push_back(word);
  }

  Letters read() {
    Letters pattern = add([](const auto& part) { return Letters::begin(part); });
    while (!words_.empty() && words_.front() != ")") pattern = extend(pattern, take());
    return pattern;
  }

 private:
  std::string take() {
    std::string word = words_.front();
    words_.pop_front();
    return word;
  }
  bool has_number() const { return !words_.empty() && words_.front()[0] >= '0' && words_.front()[0] <= '9'; }
  std::int64_t number() { return std::stoll(take()); }

  template <class Link>
  Letters add(const Link& link) {
    if (words_.front() != "(") return add_step(link);
    take();
    const Letters group = read();
    take();
    return link(group);
  }

  Letters add_step(const std::function<Letters(const std::string&)>& link) {
    const std::vector<std::string> parts = parts_of(take(), ':');
    const std::string& name = parts.front();
    const std::string& condition = parts.back();
    const std::size_t sign = condition.find_first_of("<>");
    Letters step = link(name).where(one_of(condition.substr(0, sign)));
    if (sign == std::string::npos) return step;
    const std::string operand = condition.substr(sign + 1);
    if (condition[sign] == '>') {
      return step.where([operand](const Letter& letter, const Match<Letter>& match) {
        return match.count(operand) == 0 || letter.value > match.last(operand).value;
      });
    }
    return step.where([name, limit = std::stoll(operand)](const Letter& letter, const Match<Letter>& match) {
      std::int64_t sum = letter.value;
      for (const Letter& taken : match.all(name)) sum += taken.value;
      return sum < limit;
    });
  }

  static std::function<bool(const Letter&)> one_of(const std::string& letters) {
    return [letters](const Letter& letter) { return letters == "*" || letters.find(letter.name[0]) != std::string::npos; };
  }

  Letters extend(const Letters& pattern, const std::string& word) {
    if (word == "next") return add([&](const auto& part) { return pattern.next(part); });
    if (word == "followed_by") return add([&](const auto& part) { return pattern.followed_by(part); });
    if (word == "followed_by_any") return add([&](const auto& part) { return pattern.followed_by_any(part); });
    if (word == "not_next") return add_step([&](const std::string& name) { return pattern.not_next(name); });
    if (word == "not_followed_by") return add_step([&](const std::string& name) { return pattern.not_followed_by(name); });
    if (word == "one_or_more") return pattern.one_or_more();
    if (word == "times_or_more") return pattern.times_or_more(number());
    if (word == "times") {
      const std::int64_t from = number();
      return pattern.times(from, has_number() ? number() : from);
    }
    if (word == "optional") return pattern.optional();
    if (word == "greedy") return pattern.greedy();
    if (word == "consecutive") return pattern.consecutive();
    if (word == "allow_combinations") return pattern.allow_combinations();
    if (word == "until") return pattern.until(one_of(take()));
    if (word == "gap") return pattern.within_previous(Duration(number()));
    if (word == "within") return pattern.within(Duration(number()));
    REQUIRE(word == "skip");
    const std::string how = take();
    if (how == "to_next") return pattern.skip_to_next();
    if (how == "past_last") return pattern.skip_past_last();
    if (how == "to_first") return pattern.skip_to_first(take());
    return how == "to_last" ? pattern.skip_to_last(take()) : pattern;
  }

  std::deque<std::string> words_;
};

std::vector<Letter> letters_of(const std::string& text) {
  std::vector<Letter> letters;
  for (const std::string& word : parts_of(text, ' ')) {
    const std::size_t value = word.find('=');
    letters.push_back({word.substr(0, value), std::stoll(word.substr(value + 1)), {std::stoll(word.substr(word.find('@') + 1))}});
  }
  return letters;
}

std::string sorted_text(std::vector<std::string> items) {
  std::sort(items.begin(), items.end());
  std::string text;
  for (const std::string& item : items) text += (text.empty() ? "" : ";") + item;
  return text;
}

enum class Way : std::uint8_t { Straight, Restored };

std::string answer(const Letters& pattern, const std::vector<Letter>& letters, Way way) {
  std::vector<std::string> names = pattern.outline().names();
  std::erase(names, "");
  std::sort(names.begin(), names.end());
  const std::function<std::string(const Match<Letter>&)> text_of = [names](const Match<Letter>& match) {
    std::string text;
    for (const std::string& name : names) {
      std::string taken;
      for (const Letter& letter : match.all(name)) taken += (taken.empty() ? name + ":" : ",") + letter.name.substr(1);
      text += (text.empty() || taken.empty() ? "" : " ") + taken;
    }
    return text;
  };
  Harness job;
  const auto input = job.input<Letter>();
  const auto found = find_pattern(input.key_by([](const Letter&) { return 7; }), "find", pattern, text_of);
  const auto matches = job.output(found);
  const auto timeouts = job.output(found.timed_out(text_of));
  std::vector<std::string> matched;
  std::vector<std::string> timed_out;
  const auto collect = [&] {
    std::ranges::move(matches.take(), std::back_inserter(matched));
    for (const auto& [text, time] : timeouts.take_timed()) timed_out.push_back(text + "@" + std::to_string(time.ms));
  };
  std::uint32_t restores = 0;
  for (const Letter& letter : letters) {
    if (way == Way::Restored) {
      job.advance_watermark(letter.time - 1ms);
      collect();
      job.restore(job.snapshot(), ++restores % 2 + 1);
    }
    input.push(letter, letter.time);
  }
  job.end();
  collect();
  return sorted_text(matched) + "|" + sorted_text(timed_out);
}

std::string answer_or_refusal(const std::vector<std::string>& line, Way way) {
  try {
    return answer(PatternText(line[0]).read(), letters_of(line[1]), way);
  } catch (const Failure& failure) {
    if (std::string_view(failure.what()).starts_with("pattern: ")) return "refused|";
    throw;
  }
}

TEST_CASE("patterns give Flink's matches and timeouts, also across restores") {
  const char* other = std::getenv("WEIR_PATTERN_CASES");
  const char* answers = std::getenv("WEIR_PATTERN_ANSWERS");
  std::ifstream in(other != nullptr ? other : testing::source_dir() + "/tests/golden/patterns/cases.txt");
  std::ofstream out;
  if (answers != nullptr) out.open(answers);
  std::size_t as_flink = 0;
  for (std::string text; std::getline(in, text);) {
    const std::vector<std::string> line = parts_of(text + "|", '|');
    CAPTURE(text);
    const std::string straight = answer_or_refusal(line, Way::Straight);
    if (answers != nullptr) {
      out << straight << "\n";
      continue;
    }
    const std::size_t expected = line.size() > 4 ? 5 : 2;
    CHECK(straight == line[expected] + "|" + line[expected + 1]);
    CHECK(straight == answer_or_refusal(line, Way::Restored));
    as_flink += expected == 2 && line[2] != "refused" ? 1 : 0;
  }
  CHECK((other != nullptr || as_flink >= 1000));
}

}  // namespace
