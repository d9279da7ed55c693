#include <algorithm>
#include <array>
#include <bit>
#include <limits>

#include <weir/rows/calls.hpp>
#include <weir/rows/characters.hpp>
#include <weir/rows/function_families.hpp>
#include <weir/rows/like_pattern.hpp>
#include <weir/rows/prepared.hpp>
#include <weir/rows/regex.hpp>

namespace weir::rows {

namespace {
namespace of_patterns {

using namespace family;
using enum TypeId;

class SimilarPattern {
 public:
  SimilarPattern(std::string_view pattern, std::string_view escape) : regex_(regex_of_similar(pattern, escape)) {
    if (!regex_.is_valid()) throw ValueError("'" + std::string(pattern) + "' is not a valid SIMILAR TO pattern");
  }
  bool matches(std::string_view text) { return regex_.find(text); }

 private:
  Regex regex_;
};

Expression bind_match(Call& call) {
  if (call.takes({VarChar, VarChar, VarChar}, 1).size() == 3 &&
      (!call[2].is_constant() || call[2].is_null() || characters::count(call.word(2)) != 1))
    throw CallError(sqlstate::kInvalidEscape, "ESCAPE takes a string literal of one character", 2);
  return call.returns(Boolean);
}

Expression bind_ilike(Call& call) {
  bind_match(call);
  Expressions lowered;
  for (const Expression& argument : call.arguments()) lowered.push_back(make_call("LOWER", {argument}, call.session()));
  return make_call("LIKE", std::move(lowered), call.session());
}

template <class Pattern>
KernelPtr match_kernel(const Expression& call) {
  Prepared<Pattern> prepared(
      call, 1, [escape = std::string(constant_text(call, 2).value_or(""))](std::string_view text) { return Pattern(text, escape); });
  return each_row<std::uint8_t, Text, Text>(
      [patterns = std::move(prepared)](const Text& text, const Text& pattern) mutable { return patterns[pattern].matches(text); });
}

/// A kernel of (text, pattern, more...) that calls search(regex, text, more...).
template <class Result, class... More>
KernelPtr regex_kernel_calling(const Expression& call, Result (*search)(Regex&, std::string_view, More...)) {
  return each_row<Entry<Result>, Text, Text, Entry<More>...>(
      [search, regexes = Prepared<Regex>(call, 1)](const Text& text, const Text& pattern, const Entry<More>&... more) mutable {
        return search(regexes[pattern], text, more...);
      });
}

template <auto Search>
KernelPtr by_regex(const Expression& call) {
  return regex_kernel_calling(call, Search);
}

/// In Flink an empty pattern matches nothing here.
KernelPtr regexp_kernel(const Expression& call) {
  return each_row<std::uint8_t, Text, Text>([regexes = Prepared<Regex>(call, 1)](const Text& text, const Text& pattern) mutable {
    return !pattern.empty() && regexes[pattern].find(text);
  });
}

std::optional<Text> extract(Regex& regex, std::string_view text, std::int64_t group) {
  if (group < 0 || !regex.find(text)) return std::nullopt;
  const std::optional<std::string_view> found = regex.group(static_cast<std::size_t>(group));
  return found ? std::optional<Text>(*found) : std::nullopt;
}

std::optional<Text> first_match(Regex& regex, std::string_view text) { return extract(regex, text, 0); }

std::optional<std::int32_t> count_matches(Regex& regex, std::string_view text) {
  std::int32_t count = 0;
  for (bool found = regex.find(text); found; found = regex.find_next()) ++count;
  return regex.is_valid() ? std::optional(count) : std::nullopt;
}

/// Counts in UTF-16 code units, as Flink does.
std::optional<std::int32_t> position_of_match(Regex& regex, std::string_view text) {
  if (!regex.is_valid()) return std::nullopt;
  if (!regex.find(text)) return 0;
  const std::string_view before = text.substr(0, regex.begin());
  return static_cast<std::int32_t>(characters::is_ascii(before) ? before.size() : characters::to_utf16(before).size()) + 1;
}

KernelPtr replace_kernel(const Expression& call) {
  return each_row<Text, Text, Text, Text>(
      [regexes = Prepared<Regex>(call, 1), out = std::string()](const Text& text, const Text& pattern,
                                                                const Text& replacement) mutable -> std::optional<Text> {
        Regex& regex = regexes[pattern];
        if (!regex.find(text)) return regex.is_valid() ? std::optional(text) : std::nullopt;
        out.clear();
        std::size_t copied = 0;
        do {
          check_size(out.append(text.view().substr(copied, regex.begin() - copied)).append(replacement).size());
          copied = regex.end();
        } while (regex.find_next());
        return out.append(text.view().substr(copied));
      });
}

Expression bind_extract_all(Call& call) {
  return default_integer(call.takes({VarChar, VarChar, BigInt}, 1), 2, 1).returns_exactly(DataType::array(DataType::of(VarChar)).or_null());
}

class ExtractAllKernel final : public Kernel {
 public:
  explicit ExtractAllKernel(const Expression& call) : regexes_(call, 1) {}

  Vector run(const Operands& in) override {
    return built_by_row(in, [&](Vector& out, std::size_t row) {
      Regex& regex = regexes_[in.entries<Text>(1)[row]];
      const auto group = static_cast<std::size_t>(in.entries<std::int64_t>(2)[row]);
      if (!regex.is_valid() || group > regex.groups()) return out.push_null();
      for (bool found = regex.find(in.entries<Text>(0)[row]); found; found = regex.find_next()) {
        if (const std::optional<std::string_view> part = regex.group(group)) out.edit_child().push(Text(*part));
        else out.edit_child().push_null();
      }
      out.push_nested();
    });
  }

 private:
  Prepared<Regex> regexes_;
};

/// As Java's String.split with a limit.
void split_by(Regex& regex, std::string_view text, std::size_t most, std::vector<std::string_view>& parts) {
  parts.clear();
  std::size_t from = 0;
  for (bool found = regex.find(text); found; found = parts.size() + 1 < most && regex.find_next()) {
    if (regex.end() == 0) continue;
    parts.push_back(text.substr(from, regex.begin() - from));
    from = regex.end();
  }
  parts.push_back(text.substr(from));
}

Expression bind_to_map(Call& call) {
  if (call.takes({VarChar, VarChar, VarChar}, 2).size() == 2) call.refuse("STR_TO_MAP takes both separators, or none");
  default_text(default_text(call, 1, ","), 2, "=");
  return call.returns_exactly(DataType::map(DataType::of(VarChar), DataType::of(VarChar)).or_null());
}

/// The entries are in the iteration order of a java.util.HashMap, which is visible in MAP_KEYS and in a cast to STRING.
class ToMapKernel final : public Kernel {
 public:
  explicit ToMapKernel(const Expression& call) : between_pairs_(call, 1, &separator), within_pairs_(call, 2, &separator) {}

  Vector run(const Operands& in) override {
    return built_by_row(in, [&](Vector& out, std::size_t row) {
      split_by(between_pairs_[in.entries<Text>(1)[row]], in.entries<Text>(0)[row], std::numeric_limits<std::size_t>::max(), texts_);
      while (!texts_.empty() && texts_.back().empty()) texts_.pop_back();
      read_pairs(within_pairs_[in.entries<Text>(2)[row]]);
      Vector& entries = out.edit_child();
      for (const Pair& pair : pairs_) {
        entries.edit_child(0).push(Text(pair.key));
        if (pair.value) entries.edit_child(1).push(Text(*pair.value));
        else entries.edit_child(1).push_null();
        entries.push_nested();
      }
      out.push_nested();
    });
  }

 private:
  struct Pair {
    std::string_view key;
    std::optional<std::string_view> value;
    std::size_t bucket = 0;
  };

  static Regex separator(std::string_view pattern) {
    Regex regex(pattern);
    if (!regex.is_valid())
      throw ValueError(sqlstate::kInvalidRegularExpression,
                       "the separator '" + std::string(pattern) + "' is not a valid regular expression");
    return regex;
  }

  void read_pairs(Regex& within) {
    const std::size_t buckets = std::bit_ceil(texts_.size() <= 2 ? texts_.size() + 1 : (texts_.size() * 4 + 2) / 3);
    pairs_.clear();
    indexes_.clear();
    for (const std::string_view text : texts_) {
      split_by(within, text, 2, halves_);
      const auto [place, is_new] = indexes_.emplace(halves_[0], pairs_.size());
      const std::uint32_t hash = characters::java_hash(halves_[0]);
      if (is_new) pairs_.push_back({halves_[0], {}, (hash ^ hash >> 16) & (buckets - 1)});
      pairs_[place->second].value = halves_.size() == 2 ? std::optional(halves_[1]) : std::nullopt;
    }
    std::sort(pairs_.begin(), pairs_.end(),
              [](const Pair& a, const Pair& b) { return a.bucket == b.bucket ? a.key.data() < b.key.data() : a.bucket < b.bucket; });
  }

  Prepared<Regex> between_pairs_;
  Prepared<Regex> within_pairs_;
  std::vector<std::string_view> texts_;
  std::vector<std::string_view> halves_;
  std::vector<Pair> pairs_;
  std::map<std::string_view, std::size_t> indexes_;  // in pairs_
};

constexpr std::array kFunctions{
    Function{"LIKE", &bind_match, &match_kernel<LikePattern>},
    Function{"ILIKE", &bind_ilike},
    Function{"SIMILAR TO", &bind_match, &match_kernel<SimilarPattern>},
    Function{"REGEXP", &gives<Boolean, VarChar, VarChar>, &regexp_kernel},
    Function{"REGEXP_EXTRACT",
             [](Call& call) { return or_null(default_integer(call.takes({VarChar, VarChar, BigInt}, 1), 2, 0), VarChar); },
             &by_regex<&extract>},
    Function{"REGEXP_EXTRACT_ALL", &bind_extract_all, &by_class<ExtractAllKernel>},
    Function{"REGEXP_SUBSTR", &may_give<VarChar, VarChar, VarChar>, &by_regex<&first_match>},
    Function{"REGEXP_COUNT", &may_give<Int, VarChar, VarChar>, &by_regex<&count_matches>},
    Function{"REGEXP_INSTR", &may_give<Int, VarChar, VarChar>, &by_regex<&position_of_match>},
    Function{"REGEXP_REPLACE", &may_give<VarChar, VarChar, VarChar, VarChar>, &replace_kernel},
    Function{"STR_TO_MAP", &bind_to_map, &by_class<ToMapKernel>},
};

}  // namespace of_patterns
}  // namespace

std::span<const Function> pattern_functions() { return of_patterns::kFunctions; }

}  // namespace weir::rows
