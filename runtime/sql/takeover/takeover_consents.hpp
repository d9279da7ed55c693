// The risks of a takeover that its user can accept with --accept. Not thread-safe.
#pragma once

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include <weir/base/result.hpp>
#include <weir/base/text.hpp>

namespace weir::sql {

class TakeoverConsents {
 public:
  enum class Risk : std::uint8_t { History, Recomputation, Duplicates, UnfinishedFiles, KeyForms, SameNames, OtherJob };

  /// Throws Failure for an unknown name.
  explicit TakeoverConsents(std::vector<std::string> accepted) : accepted_(std::move(accepted)) {
    for (const std::string& name : accepted_) {
      if (std::ranges::count(kNames, name) == 0)
        throw Failure("with --take-over, --accept takes " + weir::joined({kNames.begin(), kNames.end()}, ", ") + ", and not '" + name +
                      "'");
    }
  }

  bool has(Risk risk) const { return std::ranges::count(accepted_, name_of(risk)) > 0; }
  /// Throws Failure unless the risk is accepted. `remedy` is a clause that ", pass --accept" continues.
  void require(Risk risk, const std::string& fact, const std::string& remedy) {
    if (!has(risk)) throw Failure(fact + "; " + remedy + ", pass --accept " + name_of(risk));
    if (std::ranges::count(facts_, fact) == 0) facts_.push_back(fact);
  }
  /// Those that were accepted.
  const std::vector<std::string>& facts() const { return facts_; }

 private:
  static constexpr std::array<const char*, 7> kNames = {"history",   "recomputation", "duplicates", "unfinished-files",
                                                        "key-forms", "same-names",    "other-job"};
  static std::string name_of(Risk risk) { return kNames.at(static_cast<std::size_t>(risk)); }

  std::vector<std::string> accepted_;
  std::vector<std::string> facts_;
};

}  // namespace weir::sql
