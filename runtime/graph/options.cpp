#include <weir/graph/options.hpp>

#include <algorithm>
#include <cmath>

#include <weir/base/parse_whole.hpp>
#include <weir/base/text.hpp>

namespace weir {
namespace {

template <class Number>
Number parse_number(const std::string& name, const std::string& text, const char* what) {
  if (const auto number = parse_whole<Number>(text)) return *number;
  throw Failure("option --" + name + ": '" + text + "' is not " + what);
}

/// Stands for a value that nobody gave.
std::string placeholder(const std::string& name, const OptionSpec& spec, DeclaredOption::Kind kind) {
  if (!spec.choices.empty()) return spec.choices.front();
  if (kind == DeclaredOption::Kind::Text) return "<" + name + ">";
  return kind == DeclaredOption::Kind::Duration ? "1s" : "1";
}

}  // namespace

Options::Options(std::map<std::string, std::string> given, Mode mode)
    : given_(std::move(given)), mode_(mode), asked_(std::make_shared<Asked>()) {}

template <>
bool option_as<bool>(const std::string& /*name*/, const std::string& text) {
  return text != "false";  // as flag() has it
}

template <>
double option_as<double>(const std::string& name, const std::string& text) {
  const double number = parse_number<double>(name, text, "a number");
  if (std::isfinite(number)) return number;
  throw Failure("option --" + name + ": '" + text + "' is not a finite number");
}

template <>
Duration option_as<Duration>(const std::string& name, const std::string& text) {
  return option_value(name, parse_duration(text));
}

template <>
std::int64_t option_as<std::int64_t>(const std::string& name, const std::string& text) {
  return parse_number<std::int64_t>(name, text, "a whole number");
}

void Options::declare(const std::string& name, const OptionSpec& spec, DeclaredOption::Kind kind) const {
  auto& declared = asked_->declared;
  const bool known = std::any_of(declared.begin(), declared.end(), [&](const DeclaredOption& option) { return option.name == name; });
  if (!known) declared.push_back({name, spec, kind});
}

std::string Options::value(const std::string& name, const OptionSpec& spec, DeclaredOption::Kind kind) const {
  declare(name, spec, kind);
  const auto found = given_.find(name);
  if (found == given_.end()) {
    if (spec.fallback) return *spec.fallback;
    if (mode_ == Mode::Run) throw MissingOption("option --" + name + " is missing" + (spec.help.empty() ? "" : ": " + spec.help));
    return asked_->placeholders[name] = placeholder(name, spec, kind);
  }
  const Result<void> allowed = check_choice(name, spec.choices, found->second);
  if (allowed) return found->second;
  if (mode_ == Mode::Describe) return spec.choices.front();
  throw Failure(allowed.error());
}

template <class Parse>
auto Options::parsed(const std::string& name, const OptionSpec& spec, DeclaredOption::Kind kind, Parse parse) const {
  const std::string text = value(name, spec, kind);
  if (mode_ != Mode::Describe) return parse(text);
  try {
    return parse(text);
  } catch (const Failure&) {
    return parse(placeholder(name, {}, kind));
  }
}

std::string Options::get(const std::string& name, OptionSpec spec) const { return value(name, spec, DeclaredOption::Kind::Text); }

std::int64_t Options::number(const std::string& name, OptionSpec spec) const {
  return parsed(name, spec, DeclaredOption::Kind::Number, [&](const std::string& text) { return option_as<std::int64_t>(name, text); });
}

double Options::real(const std::string& name, OptionSpec spec) const {
  return parsed(name, spec, DeclaredOption::Kind::Real, [&](const std::string& text) { return option_as<double>(name, text); });
}

Duration Options::duration(const std::string& name, OptionSpec spec) const {
  return parsed(name, spec, DeclaredOption::Kind::Duration, [&](const std::string& text) { return option_as<Duration>(name, text); });
}

std::uint64_t Options::bytes(const std::string& name, OptionSpec spec) const {
  return parsed(name, spec, DeclaredOption::Kind::Bytes, [&](const std::string& text) { return option_value(name, parse_bytes(text)); });
}

bool Options::flag(const std::string& name, const std::string& help) const {
  declare(name, {help, "", {}}, DeclaredOption::Kind::Flag);
  const auto found = given_.find(name);
  return found != given_.end() && found->second != "false";
}

DeclaredOption::Kind Options::Asked::declared_kind(const std::string& name) const {
  return std::find_if(declared.begin(), declared.end(), [&](const DeclaredOption& option) { return option.name == name; })->kind;
}

Result<void> check_choice(const std::string& name, const std::vector<std::string>& choices, const std::string& text) {
  if (choices.empty() || std::ranges::find(choices, text) != choices.end()) return {};
  return Error{"option --" + name + ": '" + text + "' is not one of " + joined(choices, ", ")};
}

Result<void> check_live(const std::string& name, DeclaredOption::Kind kind, const std::string& text) {
  try {
    switch (kind) {
      case DeclaredOption::Kind::Number: option_as<std::int64_t>(name, text); break;
      case DeclaredOption::Kind::Real: option_as<double>(name, text); break;
      case DeclaredOption::Kind::Duration: option_as<Duration>(name, text); break;
      case DeclaredOption::Kind::Flag:
        if (text != "true" && text != "false") throw Failure("option --" + name + ": '" + text + "' is neither true nor false");
        break;
      case DeclaredOption::Kind::Text:
      case DeclaredOption::Kind::Bytes: break;
    }
  } catch (const Failure& failure) {
    return Error{failure.what()};
  }
  return {};
}

}  // namespace weir
