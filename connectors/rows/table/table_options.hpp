// A table's WITH clause is text. Connectors say by rules which options they know, and read them here as numbers, durations and sizes,
// spelled as Flink spells them. Values.
#pragma once

#include <cstdint>
#include <map>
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
  /// What is at fault; both are empty if it is the whole.
  struct About {
    std::string option = {};  // its key, as it was written
    std::string column = {};
  };

  explicit TableError(const std::string& message) : PermanentFailure(message) {}
  TableError(About at_fault, const std::string& message) : PermanentFailure(message), about(std::move(at_fault)) {}

  About about;
};

struct OptionRule {
  enum class Use : std::uint8_t {
    Plain,
    Secret,   // never shown; KEY.from-environment or KEY.from-file may say where it is
    Tuning,   // tunes Flink and changes no row: it is ignored, with a notice
    Refused,  // would change rows, and Weir lacks it
  };

  std::string key;  // one that ends in '*' stands for all that begin so
  Use use = Use::Plain;
  std::string older = {};  // another key that means the same
};
using OptionRules = std::vector<OptionRule>;

struct OptionNotice {
  std::string option;
  std::string message;
};

/// Whether an option's value must not be shown, whichever the connector: passwords, tokens, keys, JAAS lines and URLs with one of these.
bool is_secret_option(std::string_view key, std::string_view value);

/// The functions that read a value throw TableError if it is not of their kind.
class TableOptions {
 public:
  using Values = std::map<std::string, std::string, std::less<>>;

  TableOptions() = default;
  explicit TableOptions(Values values) : values_(std::move(values)) {}

  const Values& all() const { return values_; }
  void set(std::string key, std::string value) { values_[std::move(key)] = std::move(value); }
  /// Gives older keys their present names. Throws TableError for an option that is refused or has no rule.
  std::vector<OptionNotice> apply(const OptionRules& rules, std::string_view connector);
  /// The options whose keys begin with the prefix, without it. Errors name whole keys.
  TableOptions under(std::string_view prefix) const;

  bool has(std::string_view key) const { return values_.contains(key); }
  std::optional<std::string> text(std::string_view key) const;
  std::string required(std::string_view key) const;
  std::optional<bool> flag(std::string_view key) const;
  std::optional<std::int64_t> integer(std::string_view key, std::int64_t least, std::int64_t most) const;
  std::optional<double> real(std::string_view key) const;
  /// '30 s', '1min', '500' (milliseconds).
  std::optional<Duration> duration(std::string_view key) const;
  /// '128MB', '200 b', '4096'.
  std::optional<std::uint64_t> bytes(std::string_view key) const;
  /// Which of the words it is, in any case.
  std::optional<std::size_t> choice(std::string_view key, const std::vector<std::string>& words) const;
  /// 'a;b'. Empty if it is not given.
  std::vector<std::string> list(std::string_view key) const;
  Secret secret(std::string_view key) const;

  /// Throws "option 'KEY' " followed by the complaint.
  [[noreturn]] void refuse(std::string_view key, const std::string& complaint) const;

 private:
  Values values_;
  std::string prefix_;                             // that under() took off
  std::map<std::string, std::string> older_keys_;  // that were written, by the present ones
};

}  // namespace weir::rows
