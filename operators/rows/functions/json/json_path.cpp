#include <weir/rows/json_path.hpp>

#include <algorithm>
#include <charconv>
#include <compare>
#include <limits>

#include <weir/base/parse_whole.hpp>
#include <weir/rows/characters.hpp>
#include <weir/rows/kernel.hpp>

namespace weir::rows {

namespace {

/// The limit on the values that a path selects, including nested ones. Repeated `..` steps multiply them.
constexpr std::size_t kMostPickedJsonValues = 10'000'000;

void check_picked(std::size_t count) {
  if (count > kMostPickedJsonValues) throw ValueError("a JSON path picks more than 10,000,000 values");
}

std::int64_t count_inside(const JsonDocument::Value& value) {
  std::int64_t count = 0;
  for (const auto* inner = value.first_inside(); inner != value.after(); inner = inner->after()) ++count;
  return count;
}

}  // namespace

struct JsonPath::Step {
  enum class Kind : std::uint8_t { Names, Indexes, Slice, All, Filter };
  Kind kind = Kind::Names;
  bool is_deep = false;
  std::vector<std::string> names = {};
  std::vector<std::int64_t> indexes = {};  // for a slice: its start and end
  std::vector<std::vector<Test>> alternatives = {};

  bool picks_one() const { return !is_deep && kind <= Kind::Indexes && names.size() + indexes.size() == 1; }
};

struct JsonPath::Test {
  bool is_negated = false;
  std::vector<Step> steps = {};
  std::string comparison = {};  // empty: whether the value exists
  JsonDocument::Kind kind = JsonDocument::Kind::Null;
  std::string scalar = {};
};

class JsonPath::Parser {
 public:
  Parser(std::string_view whole, std::string_view rest) : whole_(whole), rest_(rest) {}

  /// A name without quotes ends before one of `stops`.
  std::vector<Step> steps(std::string_view stops) {
    std::vector<Step> all;
    while (rest_ != ".length()" && (rest_.starts_with('.') || rest_.starts_with('['))) {
      const bool is_deep = take("..");
      if (!is_deep) take(".");
      if (take("[")) all.push_back(bracket());
      else if (take("*")) all.push_back({.kind = Step::Kind::All});
      else all.push_back({.names = {word(stops)}});
      all.back().is_deep = is_deep;
    }
    return all;
  }

  bool take(std::string_view start) {
    if (!rest_.starts_with(start)) return false;
    rest_.remove_prefix(start.size());
    return true;
  }

  void expect(bool holds) const {
    if (!holds) throw ValueError("Weir cannot read the JSON path '" + std::string(whole_) + "' at '" + std::string(rest_) + "'");
  }
  void expect_end() const { expect(rest_.empty()); }

 private:
  bool take_token(std::string_view start) {
    rest_ = characters::trimmed(rest_);
    const bool taken = take(start);
    rest_ = characters::trimmed(rest_);
    return taken;
  }

  std::string word(std::string_view stops) {
    std::string text(rest_.substr(0, rest_.find_first_of(stops)));
    expect(!text.empty());
    rest_.remove_prefix(text.size());
    return text;
  }

  bool is_at_quote() const { return rest_.starts_with('\'') || rest_.starts_with('"'); }

  std::string quoted() {
    expect(is_at_quote());
    const char quote = rest_[0];
    std::string text;
    for (rest_.remove_prefix(1); !take({&quote, 1}); rest_.remove_prefix(1)) {
      if (take("\\")) expect(is_at_quote() || rest_.starts_with('\\'));
      expect(!rest_.empty());
      text += rest_[0];
    }
    return text;
  }

  std::optional<std::int64_t> integer() {
    std::int32_t number = 0;
    const auto [end, error] = std::from_chars(rest_.data(), rest_.data() + rest_.size(), number);
    if (error != std::errc()) return std::nullopt;
    rest_.remove_prefix(static_cast<std::size_t>(end - rest_.data()));
    return number;
  }

  Step bracket() {
    Step step;
    if (take_token("*")) {
      step.kind = Step::Kind::All;
    } else if (take_token("?")) {
      step = filter();
    } else if (is_at_quote()) {
      do step.names.push_back(quoted());
      while (take_token(","));
    } else if (std::optional<std::int64_t> index = integer(); take_token(":")) {
      step = {.kind = Step::Kind::Slice, .indexes = {index.value_or(0), integer().value_or(std::numeric_limits<std::int32_t>::max())}};
    } else {
      for (step.kind = Step::Kind::Indexes;; index = integer()) {
        expect(index.has_value());
        step.indexes.push_back(*index);
        if (!take_token(",")) break;
      }
    }
    rest_ = characters::trimmed(rest_);
    expect(take("]"));
    return step;
  }

  Step filter() {
    expect(!in_filter_ && take_token("("));
    in_filter_ = true;
    Step step{.kind = Step::Kind::Filter};
    do {
      step.alternatives.emplace_back();
      do step.alternatives.back().push_back(test());
      while (take_token("&&"));
    } while (take_token("||"));
    in_filter_ = false;
    expect(take_token(")"));
    return step;
  }

  Test test() {
    Test test{.is_negated = take_token("!")};
    expect(take("@"));
    test.steps = steps(".[ ()<>=!&|");
    expect(std::ranges::all_of(test.steps, &Step::picks_one));
    for (const std::string_view comparison : {"==", "!=", "<=", ">=", "<", ">"}) {
      if (test.comparison.empty() && take_token(comparison)) test.comparison = comparison;
    }
    if (test.comparison.empty()) return test;
    using Kind = JsonDocument::Kind;
    const bool is_string = is_at_quote();
    test.scalar = is_string ? quoted() : word(" )&|");
    if (is_string) test.kind = Kind::String;
    else if (test.scalar == "true" || test.scalar == "false") test.kind = Kind::Boolean;
    else if (parse_whole<double>(test.scalar)) test.kind = Kind::Fraction;
    else expect(test.scalar == "null");
    return test;
  }

  std::string_view whole_;
  std::string_view rest_;
  bool in_filter_ = false;
};

JsonPath::JsonPath(std::string_view path) {
  std::string_view rest = characters::trimmed(path);
  is_lax_ = characters::starts_without_case(rest, "lax ");
  if (is_lax_ || characters::starts_without_case(rest, "strict ")) rest = characters::trimmed(rest.substr(rest.find(' ')));
  const std::string steps = rest.starts_with('$') || rest.starts_with('@') ? std::string(rest.substr(1)) : '.' + std::string(rest);
  Parser parser(path, steps);
  steps_ = parser.steps(".[ (");
  counts_ = std::ranges::all_of(steps_, &Step::picks_one) && parser.take(".length()");
  parser.expect_end();
  for (const Step& step : steps_)
    parser.expect(step.names.size() < 2 || &step != &steps_.back() ||
                  std::all_of(steps_.begin(), steps_.end() - 1, std::mem_fn(&Step::picks_one)));
}

JsonPath::JsonPath(JsonPath&&) noexcept = default;
JsonPath& JsonPath::operator=(JsonPath&&) noexcept = default;
JsonPath::~JsonPath() = default;

const JsonDocument::Value* JsonPath::pick(const JsonDocument::Value& root) {
  picked_.assign(1, &root);
  bool is_one = true;
  for (const Step& step : steps_) {
    before_.swap(picked_);
    picked_.clear();
    for (const JsonDocument::Value* value : before_) {
      if (step.is_deep) apply_deeply(step, *value, picked_);
      else if (!apply(step, *value, picked_) && is_one && !is_lax_) return nullptr;
      check_picked(picked_.size());
    }
    if (step.names.size() > 1 && &step == &steps_.back() && !step.is_deep) {
      return before_.empty() || before_[0]->kind != JsonDocument::Kind::Object ? nullptr : gathered(JsonDocument::Kind::Object);
    }
    is_one = is_one && step.picks_one();
  }
  if (!is_one) return gathered(JsonDocument::Kind::Array);
  if (picked_.empty() || (counts_ && picked_[0]->is_scalar())) return nullptr;
  if (!counts_) return picked_[0];
  count_ = std::to_string(count_inside(*picked_[0]));
  made_.assign(1, {.kind = JsonDocument::Kind::Integer, .text = count_});
  return made_.data();
}

const JsonDocument::Value* JsonPath::gathered(JsonDocument::Kind kind) {
  made_.assign(1, {.kind = kind});
  for (const JsonDocument::Value* value : picked_) {
    check_picked(made_.size() + value->extent);
    made_.insert(made_.end(), value, value->after());
  }
  made_[0].extent = static_cast<std::uint32_t>(made_.size());
  return made_.data();
}

bool JsonPath::apply(const Step& step, const JsonDocument::Value& value, Values& picked) {
  const bool is_object = value.kind == JsonDocument::Kind::Object;
  const auto add_inside = [&](const auto& is_wanted) {
    std::int64_t index = 0;
    for (const auto* inner = value.first_inside(); inner != value.after(); inner = inner->after()) {
      if (is_wanted(*inner, index++)) picked.push_back(inner);
    }
  };
  const auto passes = [&](const JsonDocument::Value& inner, std::int64_t = 0) {
    return std::ranges::any_of(step.alternatives, [&](const std::vector<Test>& tests) {
      return std::ranges::all_of(tests, [&](const Test& test) { return holds(test, inner) != test.is_negated; });
    });
  };
  const auto from_front = [&](std::int64_t index) { return index < 0 ? index + count_inside(value) : index; };
  switch (step.kind) {
    case Step::Kind::Names: {
      const std::size_t before = picked.size();
      for (const std::string& name : step.names) {
        if (const auto* member = is_object ? value.member(name) : nullptr) picked.push_back(member);
      }
      return picked.size() > before || (is_object && step.names.size() > 1);
    }
    case Step::Kind::All: add_inside([](const auto&, std::int64_t) { return true; }); return true;
    case Step::Kind::Filter:
      if (!is_object) add_inside(passes);
      else if (passes(value)) picked.push_back(&value);
      return !value.is_scalar();
    default: break;
  }
  if (value.kind != JsonDocument::Kind::Array) return false;
  if (step.kind == Step::Kind::Slice) {
    add_inside([first = from_front(step.indexes[0]), end = from_front(step.indexes[1])](const auto&, std::int64_t i) {
      return i >= first && i < end;
    });
    return true;
  }
  for (const std::int64_t index : step.indexes)
    add_inside([wanted = from_front(index)](const auto&, std::int64_t i) { return i == wanted; });
  return true;
}

void JsonPath::apply_deeply(const Step& step, const JsonDocument::Value& value, Values& picked) {
  for (const JsonDocument::Value* inner = &value; inner != value.after(); ++inner) {
    // A filter is applied to each element of an array.
    if (step.kind != Step::Kind::Filter || inner->kind == JsonDocument::Kind::Object) apply(step, *inner, picked);
  }
}

bool JsonPath::holds(const Test& test, const JsonDocument::Value& value) {
  using Kind = JsonDocument::Kind;
  Values found{&value};
  for (const Step& step : test.steps) {
    const JsonDocument::Value* const from = found[0];
    found.clear();
    if (apply(step, *from, found); found.empty()) return test.comparison == "!=";
  }
  if (test.comparison.empty()) return true;
  const Kind kind = found[0]->kind == Kind::Integer ? Kind::Fraction : found[0]->kind;
  const bool asks_equality = test.comparison == "==" || test.comparison == "!=";
  std::partial_ordering order = std::partial_ordering::unordered;
  if (kind == test.kind && (kind == Kind::String || (asks_equality && kind != Kind::Fraction))) {
    order = characters::compare_as_utf16(found[0]->text, test.scalar) <=> 0;
  } else if (kind == test.kind || (asks_equality && (kind == Kind::Fraction || test.kind == Kind::Fraction))) {
    const std::optional<double> a = parse_whole<double>(found[0]->text);
    const std::optional<double> b = parse_whole<double>(test.scalar);
    if (a && b) order = *a <=> *b;
  }
  if (test.comparison == "!=") return order != 0;
  return (order == 0 && test.comparison.ends_with('=')) || (order < 0 && test.comparison[0] == '<') ||
         (order > 0 && test.comparison[0] == '>');
}

}  // namespace weir::rows
