// A job's own options. The function that builds the pipeline asks for what it needs; asking is declaring: --help lists
// what was asked for, and an option that nobody asked for is refused.
//
//   const auto input = options.get("input", {.help = "CSV file to read"});                      // required
//   const auto gap = options.duration("gap", {.help = "silence that ends a session", .fallback = "10s"});
//   const auto limit = options.live<double>("limit", {.help = "degrees", .fallback = "30"});    // may be set while the job runs
//
// The building function runs once to describe itself, with placeholders for what is required, and again in earnest, or to be
// explained; it must not do more than build.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <weir/base/result.hpp>
#include <weir/base/time.hpp>
#include <weir/graph/live.hpp>

namespace weir {

struct OptionSpec {
  std::string help = {};
  std::optional<std::string> fallback = {};  // as the user would write it; empty: the option is required
  std::vector<std::string> choices = {};     // empty: anything
};

struct DeclaredOption {
  std::string name;
  OptionSpec spec;
  enum class Kind : std::uint8_t { Text, Number, Real, Duration, Bytes, Flag };
  Kind kind = Kind::Text;
};

/// An option that may be set while the job runs.
struct LiveOption {
  std::string name;
  DeclaredOption::Kind kind = DeclaredOption::Kind::Real;
  std::function<void(const std::string&)> set;  // throws Failure when the text is not of the kind
  std::vector<std::string> choices = {};        // empty: anything
};

/// What is wrong with a text as the value of such an option, if anything is.
Result<void> check_live(const std::string& name, DeclaredOption::Kind kind, const std::string& text);

/// An Error when there are choices, and the text is none of them.
Result<void> check_choice(const std::string& name, const std::vector<std::string>& choices, const std::string& text);

/// A required option was not given.
class MissingOption final : public Failure {
 public:
  using Failure::Failure;
};

/// What the text of an option means. Throws Failure naming the option when it means nothing.
template <class Value>
Value option_value(const std::string& name, const Result<Value>& read) {
  if (!read) throw Failure("option --" + name + ": " + read.error().message);
  return *read;
}

/// The same from its text.
template <LiveType T>
T option_as(const std::string& name, const std::string& text);
template <>
bool option_as<bool>(const std::string& name, const std::string& text);
template <>
double option_as<double>(const std::string& name, const std::string& text);
template <>
Duration option_as<Duration>(const std::string& name, const std::string& text);
template <>
std::int64_t option_as<std::int64_t>(const std::string& name, const std::string& text);

class Options {
 public:
  enum class Mode : std::uint8_t {
    Describe,  // placeholders for what is required, and for values that are not of the kind
    Explain,   // placeholders for what is required
    Run,
  };

  explicit Options(std::map<std::string, std::string> given = {}, Mode mode = Mode::Run);
  Mode mode() const { return mode_; }

  /// Text. All of these throw Failure when a required option is missing or a value is not of the kind.
  std::string get(const std::string& name, OptionSpec spec = {}) const;
  std::int64_t number(const std::string& name, OptionSpec spec = {}) const;
  double real(const std::string& name, OptionSpec spec = {}) const;  // finite
  Duration duration(const std::string& name, OptionSpec spec = {}) const;
  std::uint64_t bytes(const std::string& name, OptionSpec spec = {}) const;
  bool flag(const std::string& name, const std::string& help = {}) const;
  /// One of number(), real(), duration() and flag(), whose value may be set while the job runs.
  template <LiveType T>
  Live<T> live(const std::string& name, OptionSpec spec = {}) const {
    const Live<T> made(initial<T>(name, spec));
    asked_->live.push_back(
        {name, asked_->declared_kind(name), [name, made](const std::string& text) { made.set(option_as<T>(name, text)); }, spec.choices});
    return made;
  }
  /// Whether the user gave it; declares nothing.
  bool has(const std::string& name) const { return given_.contains(name); }

  const std::vector<DeclaredOption>& declared() const { return asked_->declared; }
  const std::vector<LiveOption>& live_options() const { return asked_->live; }
  /// What was assumed for required options that were not given.
  const std::map<std::string, std::string>& placeholders() const { return asked_->placeholders; }

 private:
  struct Asked {
    std::vector<DeclaredOption> declared;
    std::map<std::string, std::string> placeholders;
    std::vector<LiveOption> live;

    DeclaredOption::Kind declared_kind(const std::string& name) const;
  };

  template <LiveType T>
  T initial(const std::string& name, const OptionSpec& spec) const {
    if constexpr (std::same_as<T, bool>) return flag(name, spec.help) || (!has(name) && spec.fallback == "true");
    else if constexpr (std::same_as<T, double>) return real(name, spec);
    else if constexpr (std::same_as<T, Duration>) return duration(name, spec);
    else return number(name, spec);
  }

  void declare(const std::string& name, const OptionSpec& spec, DeclaredOption::Kind kind) const;
  std::string value(const std::string& name, const OptionSpec& spec, DeclaredOption::Kind kind) const;
  template <class Parse>
  auto parsed(const std::string& name, const OptionSpec& spec, DeclaredOption::Kind kind, Parse parse) const;

  std::map<std::string, std::string> given_;
  Mode mode_;
  std::shared_ptr<Asked> asked_;  // shared with copies, so that what they ask for is listed too
};

}  // namespace weir
