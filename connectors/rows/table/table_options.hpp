// A table's WITH clause is text. TableOptions validates its keys against the rules of option_tables.hpp, and reads the values as numbers,
// durations and sizes in Flink's notation. Values.
#pragma once

#include <array>
#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <weir/base/result.hpp>
#include <weir/base/time.hpp>
#include <weir/connectors/secret.hpp>

namespace weir::rows {

/// A table is defined in a way that cannot run. The message does not name the table: whoever catches it knows where that was written.
class TableError : public PermanentFailure {
 public:
  /// What is at fault; all are empty if it is the whole.
  struct About {
    std::string option = {};  // its key, as it was written
    std::string column = {};
    std::vector<std::string> related = {};  // the keys of other options whose absence can cause the error
  };

  explicit TableError(const std::string& message) : PermanentFailure(message) {}
  TableError(About at_fault, const std::string& message, const SharedErrorDetails& details = {})
      : PermanentFailure(message, details), about(std::move(at_fault)) {}

  About about;
};

enum class OptionType : std::uint8_t {
  String,
  Boolean,
  Integer,
  Number,
  Duration,
  Size,
  List,
  Enum,
  Format,       // selects a format, whose options the table then has too
  Secret,       // is never shown; KEY.from-environment, KEY.from-file or KEY.from-secret may name its location instead
  Identity,     // may be given in the same three ways, but is not confidential
  Ignored,      // only tunes Flink and changes no result, so it is ignored with a notice
  Unsupported,  // would change results, and Weir does not implement it
};
/// The types as options.txt names them, in the order of the enumerators.
inline constexpr std::array<std::string_view, 11> kOptionTypeNames{"string", "boolean", "integer", "number", "duration", "size",
                                                                   "list",   "enum",    "format",  "secret", "identity"};

struct OptionRule {
  std::string key;        // a key that ends in '*' matches all keys with that prefix
  std::string older_key;  // a deprecated key with the same meaning, or empty
  OptionType type;
  std::vector<std::string> values = {};  // of an Enum
  std::int64_t least = std::numeric_limits<std::int64_t>::min();
  std::int64_t most = std::numeric_limits<std::int64_t>::max();
  std::optional<std::string> default_value = {};
  bool required = false;
  std::string description = {};
};
using OptionRules = std::vector<OptionRule>;

struct OptionNotice {
  std::string option;
  std::string message;
};

/// Removes ".from-environment", ".from-file" or ".from-secret" from the end of a key.
std::string_view secret_key_of(std::string_view key);

/// The functions that read an option return its default if it is not given and apply() has supplied one. They throw TableError if the
/// value does not have the type. Values are validated only when they are read, so a source never fails on the options of a sink.
class TableOptions {
 public:
  using Values = std::map<std::string, std::string, std::less<>>;

  TableOptions() = default;
  explicit TableOptions(Values values) : values_(std::move(values)) {}

  const Values& all() const { return values_; }
  void set(std::string key, std::string value) { values_[std::move(key)] = std::move(value); }
  /// Adopts the rules, and renames older keys. Throws TableError for an option that is unknown, unsupported or missing.
  std::vector<OptionNotice> apply(OptionRules rules, std::string_view connector);
  /// The options whose keys begin with the prefix, without it. Errors name whole keys.
  TableOptions under(std::string_view prefix) const;
  /// The same rules without any given value.
  TableOptions defaults() const;
  /// Null if no rule has exactly this key.
  const OptionRule* rule(std::string_view key) const;

  /// Whether the option is given explicitly.
  bool has(std::string_view key) const { return values_.contains(key); }
  std::optional<std::string> text(std::string_view key) const;
  /// Throws TableError if the option has neither a value nor a default.
  std::string required(std::string_view key) const;
  std::optional<bool> flag(std::string_view key) const;
  bool enabled(std::string_view key) const { return flag(key).value_or(false); }
  /// Within the range of its rule.
  std::optional<std::int64_t> integer(std::string_view key) const;
  std::optional<std::int64_t> integer(std::string_view key, std::int64_t least, std::int64_t most) const;
  std::optional<double> real(std::string_view key) const;
  /// '30 s', '1min', '500' (milliseconds).
  std::optional<Duration> duration(std::string_view key) const;
  /// '128MB', '200 b', '4096'.
  std::optional<std::uint64_t> bytes(std::string_view key) const;
  /// Whether an enum has this value, in any letter case.
  bool is(std::string_view key, std::string_view value) const;
  /// The position of an enum's value among those of its rule.
  std::optional<std::size_t> choice(std::string_view key) const;
  /// The same for a setting that has no rule.
  std::optional<std::size_t> choice(std::string_view key, const std::vector<std::string>& words) const;
  /// 'a;b'. Empty if it is not given.
  std::vector<std::string> list(std::string_view key) const;
  Secret secret(std::string_view key) const;

  /// Throws "option 'KEY' " followed by the complaint.
  [[noreturn]] void refuse(std::string_view key, const std::string& complaint, const SharedErrorDetails& details = {}) const;
  /// The same for an option that lacks one of the `needed` options, or a certain value of it.
  [[noreturn]] void refuse_without(std::string_view key, std::vector<std::string> needed, const std::string& complaint) const;
  /// The same for an option that Weir does not support, or does not support `when`, such as "for files".
  [[noreturn]] void refuse_unsupported(std::string_view key, const std::string& when = {}) const;

 private:
  const OptionRule& declared(std::string_view key) const;
  std::string written_key(std::string_view key) const;

  Values values_;
  std::shared_ptr<const OptionRules> rules_;       // owned by all copies
  std::string prefix_;                             // that under() took off
  std::map<std::string, std::string> older_keys_;  // that were written, by the present ones
};

}  // namespace weir::rows
