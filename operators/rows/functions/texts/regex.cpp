#include <weir/rows/regex.hpp>

#include <algorithm>
#include <array>
#include <new>

#define PCRE2_CODE_UNIT_WIDTH 8
#include <pcre2.h>

#include <weir/rows/characters.hpp>
#include <weir/rows/kernel.hpp>
#include <weir/rows/regex_translation.hpp>

namespace weir::rows {

namespace {

/// The stack for backtracking, which is larger than Java's.
constexpr std::size_t kMostRegexStackBytes = 64 << 20;

/// The PCRE2 errors for patterns that are also invalid in Java.
constexpr std::array kRegexMistakes{PCRE2_ERROR_QUANTIFIER_OUT_OF_ORDER,     PCRE2_ERROR_MISSING_SQUARE_BRACKET,
                                    PCRE2_ERROR_CLASS_RANGE_ORDER,           PCRE2_ERROR_QUANTIFIER_INVALID,
                                    PCRE2_ERROR_MISSING_CLOSING_PARENTHESIS, PCRE2_ERROR_UNMATCHED_CLOSING_PARENTHESIS,
                                    PCRE2_ERROR_CLASS_INVALID_RANGE,         PCRE2_ERROR_DUPLICATE_SUBPATTERN_NAME};

template <class T>
using PcreOwner = std::unique_ptr<T, void (*)(T*)>;

template <class T>
PcreOwner<T> pcre_owned(T* made, void (*free)(T*)) {
  if (made == nullptr) throw std::bad_alloc();
  return {made, free};
}

std::string pcre_message(int code) {
  // PCRE2's own wording varies by version.
  if (code == PCRE2_ERROR_LOOKBEHIND_NOT_FIXED_LENGTH) return "lookbehind assertion is not fixed length";
  std::array<PCRE2_UCHAR, 256> message{};
  pcre2_get_error_message(code, message.data(), message.size());
  return reinterpret_cast<const char*>(message.data());
}

/// Returns the text if it is valid UTF-8, and otherwise a copy in `buffer` in which each invalid byte is ASCII's substitute character. So
/// offsets stay the same, and an invalid byte matches `.` and `\S`, as U+FFFD does in Java.
///
/// PCRE2_MATCH_INVALID_UTF would need no check, but before version 10.43 it keeps `\S`, `\W` and `\D` from matching beyond ASCII.
std::string_view as_valid_utf8(std::string_view text, std::string& buffer) {
  constexpr char kSubstitute = '\x1a';
  constexpr std::string_view kEncodedReplacement = "\xef\xbf\xbd";
  if (characters::is_ascii(text)) return text;
  buffer.clear();
  for (std::string_view rest = text; !rest.empty();) {
    const std::string_view before = rest;
    if (characters::take(rest) != characters::kReplacement || before.starts_with(kEncodedReplacement)) continue;
    if (buffer.empty()) buffer = text;
    const std::size_t size = before.size() - rest.size();
    buffer.replace(text.size() - before.size(), size, size, kSubstitute);
  }
  return buffer.empty() ? text : buffer;
}

}  // namespace

struct Regex::Compiled {
  std::string pattern;
  TranslatedRegex translated;
  PcreOwner<pcre2_code> code;
  bool is_machine_code = pcre2_jit_compile(code.get(), PCRE2_JIT_COMPLETE) == 0;
  PcreOwner<pcre2_match_data> match = pcre_owned(pcre2_match_data_create_from_pattern(code.get(), nullptr), pcre2_match_data_free);
  PcreOwner<pcre2_match_context> context = pcre_owned(pcre2_match_context_create(nullptr), pcre2_match_context_free);
  PcreOwner<pcre2_jit_stack> stack{nullptr, pcre2_jit_stack_free};  // allocated when the thread's stack is not enough
  const PCRE2_SIZE* offsets = pcre2_get_ovector_pointer(match.get());
  std::size_t groups_set = 0;
  std::string_view subject = {};  // the text as PCRE2 sees it, which must be valid UTF-8
  std::string repaired = {};      // holds the subject if the text is not valid
};

Regex::Regex(std::string_view pattern) {
  std::optional<TranslatedRegex> translated = translate_regex(pattern);
  if (!translated) return;
  const auto context = pcre_owned(pcre2_compile_context_create(nullptr), pcre2_compile_context_free);
  pcre2_set_newline(context.get(), PCRE2_NEWLINE_ANYCRLF);
  const std::uint32_t options = PCRE2_UTF | (translated->unicode_classes ? PCRE2_UCP : 0);
  int error = 0;
  PCRE2_SIZE place = 0;
  pcre2_code* const code = pcre2_compile(reinterpret_cast<PCRE2_SPTR>(translated->pattern.data()), translated->pattern.size(), options,
                                         &error, &place, context.get());
  if (code == nullptr && std::ranges::find(kRegexMistakes, error) != kRegexMistakes.end()) return;
  if (code == nullptr) throw ValueError("Weir cannot run the regular expression '" + std::string(pattern) + "': " + pcre_message(error));
  compiled_ = std::make_unique<Compiled>(Compiled{std::string(pattern), std::move(*translated), pcre_owned(code, pcre2_code_free)});
  pcre2_set_match_limit(compiled_->context.get(), kMostRegexSteps);
  pcre2_set_heap_limit(compiled_->context.get(), kMostRegexStackBytes >> 10);
}

Regex::Regex(Regex&&) noexcept = default;
Regex& Regex::operator=(Regex&&) noexcept = default;
Regex::~Regex() = default;

std::size_t Regex::groups() const { return is_valid() ? pcre2_get_ovector_count(compiled_->match.get()) - 1 : 0; }

bool Regex::find_from(std::string_view text, std::size_t from) {
  if (!is_valid()) return false;
  Compiled& compiled = *compiled_;
  const bool is_new_text = from == 0;  // find_next() always advances
  text_ = text.data() == nullptr ? "" : text;
  if (const TranslatedRegex& hints = compiled.translated; !hints.required_literal.empty()) {
    std::size_t at = characters::find(text_, hints.required_literal, from);
    if (at == std::string_view::npos) return false;
    if (hints.most_before_literal) from = at - characters::last(text_.substr(from, at - from), *hints.most_before_literal).size();
  }
  if (is_new_text) compiled.subject = as_valid_utf8(text_, compiled.repaired);
  const auto search = [&] {
    const auto* const subject = reinterpret_cast<PCRE2_SPTR>(compiled.subject.data());
    return (compiled.is_machine_code ? pcre2_jit_match : pcre2_match)(compiled.code.get(), subject, text_.size(), from, PCRE2_NO_UTF_CHECK,
                                                                      compiled.match.get(), compiled.context.get());
  };
  int found = search();
  if (found == PCRE2_ERROR_JIT_STACKLIMIT && !compiled.stack) {
    compiled.stack = pcre_owned(pcre2_jit_stack_create(1 << 20, kMostRegexStackBytes, nullptr), pcre2_jit_stack_free);
    pcre2_jit_stack_assign(compiled.context.get(), nullptr, compiled.stack.get());
    found = search();
  }
  if (found == PCRE2_ERROR_NOMATCH) return false;
  if (found < 0) {
    throw ValueError("the regular expression '" + compiled.pattern + "' backtracks too much on a string of " + std::to_string(text.size()) +
                     " bytes (" + pcre_message(found) + ")");
  }
  compiled.groups_set = static_cast<std::size_t>(found);
  return true;
}

bool Regex::find_next() {
  if (end() > begin()) return find_from(text_, end());
  return end() < text_.size() && find_from(text_, characters::next(text_, end()));
}

std::size_t Regex::begin() const { return compiled_->offsets[0]; }
std::size_t Regex::end() const { return compiled_->offsets[1]; }

std::optional<std::string_view> Regex::group(std::size_t number) const {
  if (number >= compiled_->groups_set) return std::nullopt;
  const PCRE2_SIZE* const bounds = compiled_->offsets + 2 * number;
  if (bounds[0] == PCRE2_UNSET) return std::nullopt;
  return text_.substr(bounds[0], bounds[1] - bounds[0]);
}

}  // namespace weir::rows
